package io.berth.services.internal.room;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.BoundedMaps;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds preemptors back while their victims are being evicted, and wakes them afterwards.
 *
 * <p>Source: pkg/scheduler/framework/preemption/executor.go (Executor), v1.38.0-rc.0.
 */
final class Preemptors {
  private static final int REMEMBERED_FAILURES = 1000;
  private static final Duration ECHO_WAIT = Duration.ofMillis(100);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration UPSTREAM_PAUSE = Duration.ofSeconds(10);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(4);

  private final Map<String, Preemption> running = new HashMap<>();
  private final Set<String> awaitingWakeUp = new HashSet<>();
  private final Map<String, Failures> failures = BoundedMaps.keepingLast(REMEMBERED_FAILURES);

  /** A pod's consecutive preemptions that have shown no effect. */
  private record Failures(Preemption last, int count) {}

  private static final class Preemption {
    final Handle handle;
    final String plugin;
    final PodInfo preemptor;
    final EvictionRun run;
    final long start;
    final Duration longestPause;
    boolean heldBack;

    Preemption(Handle handle, OpenReservation reservation) {
      this.handle = handle;
      this.plugin = reservation.request().plugin();
      this.preemptor = reservation.request().placements().get(0).pod();
      this.run = reservation.run;
      this.longestPause = reservation.followsUpstream() ? UPSTREAM_PAUSE : LONGEST_PAUSE;
      this.start = handle.timers().nanoTime();
    }

    /** Returns whether the next cycle sees the same as the last one: a victim stays, or the watch has yet to show that it goes. */
    boolean isVain() {
      return run.hasSpared() || !(run.lastOutcome() instanceof Eviction.InMemory || run.isLastGoing());
    }
  }

  Preemptors() {}

  /** Returns whether the plugin's preemption keeps the pod out of the active queue: victims are left, and the last is still there. */
  boolean blocks(PodInfo pod, String plugin, boolean inTrial) {
    if (!inTrial) {
      awaitingWakeUp.remove(pod.uid());
    }
    Preemption preemption = running.get(pod.uid());
    if (preemption == null || !preemption.plugin.equals(plugin)) {
      return false;
    }
    preemption.heldBack = !preemption.run.isLastGoing();
    return preemption.heldBack;
  }

  /** Returns whether a preemption for the pod is in progress. If so, the pod is woken when it ends. */
  boolean turnAway(PodInfo pod) {
    Preemption preemption = running.get(pod.uid());
    if (preemption != null) {
      preemption.heldBack = true;
    }
    return preemption != null;
  }

  void begin(Handle handle, OpenReservation reservation) {
    var preemption = new Preemption(handle, reservation);
    running.put(preemption.preemptor.uid(), preemption);
    reservation.run.whenOver(() -> ended(preemption));
  }

  private void ended(Preemption preemption) {
    Handle handle = preemption.handle;
    String result = preemption.run.hasSpared() ? "error" : "success";
    handle.metrics().preemptionExecution(result, preemption.preemptor.resizeDeferred(), handle.timers().nanoTime() - preemption.start);
    String uid = preemption.preemptor.uid();
    Failures earlier = failures.remove(uid);
    if (!preemption.isVain()) {
      leave(preemption);
      return;
    }
    // An earlier victim that was only late to show in the watch was no failure.
    int inARow = earlier != null && earlier.last.isVain() ? earlier.count + 1 : 1;
    failures.put(uid, new Failures(preemption, inARow));
    Duration pause = Collections.max(List.of(pause(inARow, preemption.longestPause), preemption.run.retryAfter()));
    if (pause.isZero()) {
      leave(preemption);
    } else {
      handle.timers().schedule(pause, () -> handle.schedulingExecutor().execute(() -> leave(preemption)));
    }
  }

  /** There is no pause after the first failure, and then a growing one, to spare a cluster that refuses. */
  private static Duration pause(int inARow, Duration longest) {
    return inARow == 1 ? Duration.ZERO : Collections.min(List.of(FIRST_PAUSE.multipliedBy(1L << Math.min(inARow - 2, 8)), longest));
  }

  /** Wakes the preemptor, unless the end of a terminating victim will. */
  private void leave(Preemption preemption) {
    Handle handle = preemption.handle;
    PodInfo pod = preemption.preemptor;
    running.remove(pod.uid(), preemption);
    boolean accepted = preemption.run.lastOutcome() instanceof Eviction.Accepted;
    if (accepted && !preemption.heldBack && !preemption.run.hasSpared()) {
      return;
    }
    if (!accepted || preemption.run.isLastGoing() || handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION)) {
      handle.activator().activate(List.of(pod));
      return;
    }
    // Lets the victim's deletion wake the pod first. Activation skips the backoff, which upstream allows here only with DRAPreemption.
    awaitingWakeUp.add(pod.uid());
    handle.timers().schedule(ECHO_WAIT, () -> handle.schedulingExecutor().execute(() -> {
      if (awaitingWakeUp.remove(pod.uid())) {
        handle.activator().activate(List.of(pod));
      }
    }));
  }
}
