package io.berth.opsche.trigger;

import io.berth.framework.Timers;
import io.berth.opsche.enforce.Enforcer;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotReader;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Starts runs that can achieve something: not for a state that is already solved, and not soon after a failure. The backoff matters
 * because a failed plan leaves new pods behind, so the next state looks unsolved and the same pods would be moved again.
 */
final class Launcher {
  private static final int REMEMBERED_STATES = 1024;
  private static final int MAX_DOUBLINGS = 6;
  private static final int PERSISTENT_FAILURES = 3;

  private final Timers timers;
  private final Duration firstBackoff;
  private final SnapshotReader reader;
  private final Enforcer enforcer;
  private final Set<Long> solved = new LinkedHashSet<>();
  private int failures;
  private long resumeAt;

  Launcher(Timers timers, Duration firstBackoff, SnapshotReader reader, Enforcer enforcer) {
    this.timers = timers;
    this.firstBackoff = firstBackoff;
    this.reader = reader;
    this.enforcer = enforcer;
    this.resumeAt = timers.nanoTime();
  }

  Duration remainingBackoff() {
    return Duration.ofNanos(Math.max(0, resumeAt - timers.nanoTime()));
  }

  boolean isReady() {
    return enforcer.state() == PlanState.IDLE && remainingBackoff().isZero();
  }

  /** Returns whether the current state is worth waiting for: it is unsolved, and runs do not keep failing. */
  boolean hasWork() {
    return failures < PERSISTENT_FAILURES && !reader.pending().isEmpty() && isUnsolved(snapshot());
  }

  PlanSnapshot snapshot() {
    return reader.take();
  }

  boolean isUnsolved(PlanSnapshot snapshot) {
    return !(snapshot.pending().isEmpty() && snapshot.gangs().isEmpty()) && !solved.contains(snapshot.fingerprint());
  }

  void launch(PlanSnapshot snapshot, PlanObserver progress) {
    long fingerprint = snapshot.fingerprint();
    enforcer.start(snapshot, event -> {
      switch (event.state()) {
        case DONE -> {
          failures = 0;
          remember(fingerprint);
        }
        case NO_PLAN, DISCARDED -> remember(fingerprint);
        case FAILED, TIMED_OUT -> resumeAt = timers.nanoTime() + (firstBackoff.toNanos() << Math.min(failures++, MAX_DOUBLINGS));
        default -> {
        }
      }
      progress.changed(event);
    });
  }

  private void remember(long fingerprint) {
    solved.add(fingerprint);
    if (solved.size() > REMEMBERED_STATES) {
      solved.remove(solved.iterator().next());
    }
  }
}
