package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.internal.LoggedJobs;
import io.berth.whatif.internal.timeline.TimeText;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The annotation {@value #ANNOTATION}: a pod saves its work at this interval from its start, and its replacement continues from the last of
 * these checkpoints. A pod saves nothing once it is deleted, or while its node is unreachable. It reports each checkpoint to the scheduler
 * by an annotation, as a real job would.
 *
 * <p>For example, a pod of five hours saves every hour, and is evicted after 2h40m. It loses 40 minutes, and its replacement runs for three
 * hours.
 */
public final class Checkpoints {
  public static final String ANNOTATION = "berth.io/simulated-checkpoint-interval";

  private final PodHistory history;
  private final InMemoryCluster cluster;
  private final Timers timers;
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
    Timers.@Nullable Timer nextReport;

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

  Checkpoints(PodHistory history, InMemoryCluster cluster, Timers timers) {
    this.history = history;
    this.cluster = cluster;
    this.timers = timers;
  }

  /** Returns the interval, or {@code null} if it is invalid. */
  static @Nullable Duration parse(String text) {
    return TimeText.parse(text, Instant.MAX).filter(time -> time.compareTo(LoggedJobs.SHORTEST_CHECKPOINT_INTERVAL) >= 0).orElse(null);
  }

  /** Notes that a pod has been running since {@code start}. If its node was unreachable meanwhile, it has worked on. */
  void works(Pod pod, Instant start) {
    Run known = byUid.get(pod.getMetadata().getUid());
    if (known != null) {
      if (known.stopped != null) {
        known.stopped = null;
        reportAfter(Duration.ZERO, pod, known);
      }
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
      reportAfter(Duration.ZERO, pod, run);
    }
  }

  private void reportAfter(Duration delay, Pod pod, Run run) {
    run.nextReport = timers.schedule(delay, () -> {
      Instant now = timers.now();
      reportAfter(Duration.between(now, run.start.plus(run.savedBy(now)).plus(run.interval)), pod, run);
      lastOf(pod).ifPresent(checkpoint -> annotate(pod, checkpoint));
    });
  }

  private void annotate(Pod pod, Instant checkpoint) {
    Pod stored = cluster.get(pod);
    if (stored != null) {
      Map<String, String> annotations = new LinkedHashMap<>(stored.getMetadata().getAnnotations());
      annotations.put(AnnotationKeys.LAST_CHECKPOINT, checkpoint.toString());
      cluster.update(Fields.with(stored, "metadata.annotations", annotations));
    }
  }

  /** Notes that a pod does not work, or no longer does. */
  void stopped(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    if (run != null && run.stopped == null) {
      run.stopped = timers.now();
      Objects.requireNonNull(run.nextReport).cancel();
      run.succeeded = PodPhases.of(pod).equals("Succeeded") && !pod.isMarkedForDeletion();
    }
  }

  /** Notes that a stopped pod's containers start again. Like a replacement, they continue from the last checkpoint. */
  void restarted(Pod pod) {
    byUid.remove(pod.getMetadata().getUid());
  }

  /** Returns whether a run of this length reaches a checkpoint of the pod. */
  static boolean savesWithin(Pod pod, Duration run) {
    String text = pod.getMetadata().getAnnotations().get(ANNOTATION);
    Duration interval = text == null ? null : parse(text);
    return interval != null && interval.compareTo(run) <= 0;
  }

  /** Returns the part of a running pod's run time that its predecessors have saved. */
  Duration inheritedBy(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    return run == null ? Duration.ZERO : run.inherited;
  }

  /** Returns when the pod last saved its work, if it has. */
  public Optional<Instant> lastOf(Pod pod) {
    Run run = byUid.get(pod.getMetadata().getUid());
    Duration saved = run == null ? Duration.ZERO : run.savedBy(timers.now());
    return run == null || saved.isZero() ? Optional.empty() : Optional.of(run.start.plus(saved));
  }
}
