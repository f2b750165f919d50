package io.berth.scheduler.internal.cycle;

import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.runtime.GoDuration;
import io.berth.services.internal.gangs.IndexedGroup;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the reserved members of a pod group from binding until all of its core have passed Permit and PreBind. If one of the core fails
 * before that, all are unreserved. Owned by the scheduler's thread.
 */
final class BindBarrier {
  /** PreBind has no time limit by default. This is the longest wait in Permit. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private final CycleContext context;
  private final IndexedGroup group;
  private final Supplier<IndexedGroup> current;
  private final Runnable onEnd;
  private final Set<String> core = new HashSet<>();
  private final Set<String> awaited = new HashSet<>();
  private final Map<String, BindingCycle> members = new LinkedHashMap<>();
  private Timers.@Nullable Timer timer;
  private @Nullable CycleFailure failure;
  private boolean released;
  private boolean bindingBegun;
  private boolean ended;

  /**
   * Creates a closed barrier.
   *
   * @param current returns the group as it is now, with the reserved members
   * @param onEnd runs once: at the release, or after a failure when the last member is unreserved
   */
  BindBarrier(CycleContext context, IndexedGroup group, Supplier<IndexedGroup> current, Runnable onEnd) {
    this.context = context;
    this.group = group;
    this.current = current;
    this.onEnd = onEnd;
  }

  /** Adds a member of the core. Call it before the first member of the same group cycle joins. */
  void await(String uid) {
    core.add(uid);
    awaited.add(uid);
  }

  void join(BindingCycle cycle) {
    members.put(cycle.uid(), cycle);
  }

  boolean isReleased() {
    return released;
  }

  /** Records that the binding of a member is sent. */
  void bindingBegins() {
    bindingBegun = true;
  }

  boolean hasBindingBegun() {
    return bindingBegun;
  }

  /** Returns the failure that all members share, or {@code null}. */
  @Nullable CycleFailure failure() {
    return failure;
  }

  /** Returns the pending members if no member is bound or being bound. Their nodes then need not be kept for them. */
  List<PodInfo> unboundGang() {
    IndexedGroup gang = current.get();
    return gang.root().count(gang::placedIn) == 0 ? gang.pending() : List.of();
  }

  /** Reports a member that is ready to bind. */
  void arrived(BindingCycle cycle) {
    awaited.remove(cycle.uid());
    if (failure != null) {
      cycle.abort(failure);
    } else if (awaited.isEmpty()) {
      release();
    }
  }

  /** Starts the time limit, unless the members have passed at once. */
  void startClock() {
    if (!ended && timer == null) {
      timer = context.timers().schedule(LIMIT,
          () -> context.thread().execute(() -> abort(notBound("its members were not ready within " + GoDuration.format(LIMIT)))));
    }
  }

  private CycleFailure notBound(String why) {
    return CycleFailure.error(Status.error("gang " + group.root().name() + " is not bound, because " + why));
  }

  private void release() {
    List<BindingCycle> waiting = members.values().stream().filter(BindingCycle::isAtBarrier).toList();
    if (!current.get().hasMinimum()) {
      abort(notBound("its minimum has grown, or a member is gone"));
    } else if (!waiting.stream().allMatch(cycle -> !core.contains(cycle.uid()) || cycle.endPreBind())) {
      abort(notBound("a member was cancelled"));
    } else {
      released = true;
      end();
      waiting.forEach(BindingCycle::proceed);
    }
  }

  /** Reports the failure of a member that is unreserved by now, or about to be. */
  void failed(PodInfo pod, CycleFailure own) {
    members.remove(pod.uid());
    if (core.contains(pod.uid())) {
      abort(own.ofSibling(pod, group.root()));
    }
    if (members.isEmpty() && (failure != null || awaited.isEmpty())) {
      end();
    }
  }

  private void abort(CycleFailure shared) {
    if (failure == null && !ended) {
      failure = shared;
      group.failed(shared.asStatus(), List.of());
      List.copyOf(members.values()).forEach(cycle -> cycle.abort(shared));
    }
  }

  void end() {
    if (!ended) {
      ended = true;
      if (timer != null) {
        timer.cancel();
      }
      onEnd.run();
    }
  }
}
