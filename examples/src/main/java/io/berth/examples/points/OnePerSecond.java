package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Status;
import io.berth.framework.WaitingPod;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.time.Instant;

/** Spaces out the bindings of pods with the label {@code herd}, so that they do not all start at once. */
public final class OnePerSecond implements PermitPlugin {
  private final Handle handle;
  private Instant nextSlot = Instant.EPOCH;

  public OnePerSecond(Handle handle) {
    this.handle = handle;
  }

  @Override
  public String name() {
    return "OnePerSecond";
  }

  @Override
  public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
    if (!pod.labels().containsKey("herd")) {
      return PermitDecision.allow();
    }
    Instant now = handle.timers().now();
    Duration delay = now.isBefore(nextSlot) ? Duration.between(now, nextSlot) : Duration.ZERO;
    if (delay.toMinutes() >= 10) {
      return PermitDecision.reject(Status.unschedulable("too many pods are waiting to start"));
    }
    nextSlot = now.plus(delay).plusSeconds(1);
    // A timer runs on another thread, and the pod waits only after this method has returned.
    handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(() -> allow(pod)));
    return PermitDecision.waitAtMost(delay.plusSeconds(30));
  }

  private void allow(PodInfo pod) {
    WaitingPod waiting = handle.waitingPod(pod.uid());
    if (waiting != null) { // null if the pod was deleted or preempted meanwhile
      waiting.allow(name());
    }
  }
}
