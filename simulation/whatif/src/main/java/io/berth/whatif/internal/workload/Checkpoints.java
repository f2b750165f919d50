package io.berth.whatif.internal.workload;

import io.berth.simulator.internal.LoggedJobs;
import io.berth.whatif.internal.timeline.TimeText;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The annotation {@value #ANNOTATION}: a pod saves its work at this interval from its start, and its replacement continues from the last of
 * these checkpoints. A pod saves nothing once it is deleted, or while its node is unreachable.
 *
 * <p>For example, a pod of five hours saves every hour, and is evicted after 2h40m. It loses 40 minutes, and its replacement runs for three
 * hours.
 */
public final class Checkpoints {
  public static final String ANNOTATION = "berth.io/simulated-checkpoint-interval";

  private final PodHistory history;
  private final Supplier<Instant> clock;
  private final Map<String, Run> byUid = new HashMap<>();
  private final Map<PodHistory.Replica, Run> latest = new HashMap<>();

  /** The work of one pod that saves. */
  private static final class Run {
    final Instant start;
    final Duration interval;
    /** The work that the pod's predecessors have saved. */
    final Duration inherited;
    @Nullable Instant stopped;
    boolean succeeded;

    Run(Instant start, Duration interval, Duration inherited) {
      this.start = start;
      this.interval = interval;
      this.inherited = inherited;
    }

    Duration savedBy(Instant now) {
      Duration worked = Duration.between(start, stopped == null ? now : stopped);
      return interval.multipliedBy(Math.max(0, worked.dividedBy(interval)));
    }
  }

  Checkpoints(PodHistory history, Supplier<Instant> clock) {
    this.history = history;
    this.clock = clock;
  }

  /** Returns the interval, or {@code null} if it is invalid. */
  static @Nullable Duration parse(String text) {
    return TimeText.parse(text, Instant.MAX).filter(time -> time.compareTo(LoggedJobs.SHORTEST_CHECKPOINT_INTERVAL) >= 0).orElse(null);
  }

  /** Notes that a pod has been running since {@code start}. If its node was unreachable meanwhile, it has worked on. */
  void works(Pod pod, Instant start) {
    Run known = byUid.get(pod.getMetadata().getUid());
    if (known != null) {
      known.stopped = null;
      return;
    }
    String text = pod.getMetadata().getAnnotations().get(ANNOTATION);
    Duration interval = text == null ? null : parse(text);
    PodHistory.Replica replica = history.replica(pod.getMetadata().getUid());
    if (interval != null && replica != null) {
      Run before = latest.get(replica);
      var run = new Run(start, interval, before == null || before.succeeded ? Duration.ZERO : before.inherited.plus(before.savedBy(start)));
      byUid.put(pod.getMetadata().getUid(), run);
      latest.put(replica, run);
    }
  }

  /** Notes that a pod does not work, or no longer does. */
  void stopped(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    if (run != null && run.stopped == null) {
      run.stopped = clock.get();
      run.succeeded = PodStates.phase(pod).equals("Succeeded") && !pod.isMarkedForDeletion();
    }
  }

  /** Returns the part of a running pod's run time that its predecessors have saved. */
  Duration inheritedBy(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    return run == null ? Duration.ZERO : run.inherited;
  }

  /** Returns when the pod last saved its work, if it has. */
  public Optional<Instant> lastOf(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    Duration saved = run == null ? Duration.ZERO : run.savedBy(clock.get());
    return run == null || saved.isZero() ? Optional.empty() : Optional.of(run.start.plus(saved));
  }
}
