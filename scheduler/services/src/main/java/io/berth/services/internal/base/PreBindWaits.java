package io.berth.services.internal.base;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.objects.internal.SetMaps;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Pods that wait in PreBind for other objects to change. A pod's condition is checked when one of its objects changes and when its deadline
 * has passed; no thread waits, and nothing polls. Owned by the scheduler's thread.
 */
public final class PreBindWaits {
  /** The condition that one pod waits for. */
  public interface Condition {
    /** Returns the result of PreBind, or {@code null} to keep waiting. Must return a result once the last deadline has passed. */
    @Nullable Status check(Instant now);

    /** Returns the next instant after which {@link #check} may answer otherwise although no object has changed. */
    Instant deadline(Instant now);
  }

  private final Handle handle;
  private final Map<String, Set<Wait>> byObject = new HashMap<>();

  /** Creates an empty set of waits. */
  public PreBindWaits(Handle handle) {
    this.handle = handle;
  }

  /**
   * Waits until the condition gives a result, or ends with an error when the pod is cancelled.
   *
   * @param objects the keys under which changes are reported to {@link #changed}
   * @return completes on the scheduler's thread
   */
  public CompletionStage<Status> await(List<String> objects, Condition condition, Cancellation cancellation) {
    Wait wait = new Wait(objects, condition);
    objects.forEach(key -> SetMaps.add(byObject, key, wait));
    wait.check();
    if (!wait.result.isDone()) {
      cancellation.onCancel(() -> handle.schedulingExecutor().execute(() -> wait.end(Status.error(String.valueOf(cancellation.reason())))));
    }
    return wait.result;
  }

  /** Checks the pods that wait for this object. */
  public void changed(String object) {
    Set<Wait> waits = byObject.get(object);
    if (waits != null) {
      List.copyOf(waits).forEach(Wait::check);
    }
  }

  private final class Wait {
    private final List<String> objects;
    private final Condition condition;
    private final CompletableFuture<Status> result = new CompletableFuture<>();
    private Timers.@Nullable Timer timer;

    Wait(List<String> objects, Condition condition) {
      this.objects = objects;
      this.condition = condition;
    }

    void check() {
      if (result.isDone()) {
        return;
      }
      Instant now = handle.timers().now();
      Status status = condition.check(now);
      if (status != null) {
        end(status);
        return;
      }
      cancelTimer();
      Duration delay = Duration.between(now, condition.deadline(now)).plusNanos(1); // a deadline has passed one tick after it
      timer = handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(this::check));
    }

    void end(Status status) {
      cancelTimer();
      objects.forEach(key -> SetMaps.remove(byObject, key, this));
      result.complete(status);
    }

    private void cancelTimer() {
      if (timer != null) {
        timer.cancel();
      }
    }
  }
}
