package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.internal.kubelet.KubeletEnvironment.End;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The times at which running pods end. A pod succeeds when its {@linkplain RunTimes run time} is over, less the work that its
 * predecessors have {@linkplain Checkpoints saved}. If its {@code activeDeadlineSeconds} are over first, its kubelet stops it, and it fails
 * after its grace period.
 */
final class TimedEnds {
  private static final long DEFAULT_GRACE_SECONDS = 30;

  private final InMemoryCluster cluster;
  private final Timers timers;
  private final Checkpoints checkpoints;
  private final Instant runStart;
  private final Map<String, End> byUid = new HashMap<>();
  /** When each pod that a run waits for was scheduled to end, by UID; the earliest first. */
  private final Map<String, Long> awaited = new LinkedHashMap<>();

  TimedEnds(InMemoryCluster cluster, Timers timers, Checkpoints checkpoints) {
    this.cluster = cluster;
    this.timers = timers;
    this.checkpoints = checkpoints;
    runStart = timers.now();
  }

  /**
   * Returns a Job of the input without its start time if its deadline has passed before the run. Its controller would have failed it, so
   * the dump is older than the simulation's clock.
   */
  static Job withinDeadline(Job job, Instant runStart) {
    Long deadline = job.getSpec() == null ? null : job.getSpec().getActiveDeadlineSeconds();
    String start = job.getStatus() == null ? null : job.getStatus().getStartTime();
    boolean overdue = deadline != null && start != null && Duration.between(Instant.parse(start), runStart).toSeconds() >= deadline;
    return overdue ? Fields.with(job, "status.startTime", null) : job;
  }

  /** Returns whether a pod that had started by this {@link Timers#nanoTime} has yet to reach its run time. */
  boolean isAwaitedSince(long nanoTime) {
    return !awaited.isEmpty() && awaited.values().iterator().next() <= nanoTime;
  }

  /** Returns the earliest end, by a pass over all running pods. */
  Optional<Instant> next() {
    return byUid.values().stream().map(End::at).min(Comparator.naturalOrder());
  }

  Optional<End> of(Pod pod) {
    return Optional.ofNullable(byUid.get(pod.getMetadata().getUid()));
  }

  /** Sets, moves or cancels the end of a bound pod. The kubelet of a missing or unreachable node cannot report an end. */
  void changed(Pod pod) {
    String uid = pod.getMetadata().getUid();
    boolean works = PodStates.isActive(pod) && PodPhases.of(pod).equals("Running") && isTimed(pod)
        && Kubelets.isReachable(cluster.node(PodStates.node(pod)));
    if (works) {
      checkpoints.works(pod, startOf(pod));
    } else {
      checkpoints.stopped(pod);
    }
    End end = works ? endOf(pod) : null;
    if (Objects.equals(end, byUid.get(uid))) {
      return;
    }
    cancel(pod);
    if (end != null) {
      byUid.put(uid, end);
      if (RunTimes.isGiven(pod) && !isReplacedForEver(pod)) {
        awaited.put(uid, timers.nanoTime());
      }
    }
  }

  void deleted(Pod pod) {
    checkpoints.stopped(pod);
    cancel(pod);
  }

  private void cancel(Pod pod) {
    awaited.remove(pod.getMetadata().getUid());
    byUid.remove(pod.getMetadata().getUid());
  }

  private static boolean isReplacedForEver(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    return owner != null && !owner.getKind().equals("Job") && Workloads.kind(owner).isPresent();
  }

  private static boolean isTimed(Pod pod) {
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    return annotations.containsKey(RunTimes.ANNOTATION) || annotations.containsKey(Checkpoints.ANNOTATION)
        || pod.getSpec().getActiveDeadlineSeconds() != null;
  }

  private Instant startOf(Pod pod) {
    return pod.getStatus().getStartTime() == null ? runStart : Instant.parse(pod.getStatus().getStartTime());
  }

  private @Nullable End endOf(Pod pod) {
    Duration runTime = RunTimes.of(pod);
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    if (runTime == null && seconds == null) {
      return null;
    }
    Instant start = startOf(pod);
    Instant done = runTime == null ? Instant.MAX : start.plus(runTime).minus(checkpoints.inheritedBy(pod));
    Instant deadline = seconds == null ? Instant.MAX : deadline(start, Math.min(seconds, Integer.MAX_VALUE));
    if (!done.isAfter(deadline)) {
      return new End(done, false);
    }
    long grace = Objects.requireNonNullElse(pod.getSpec().getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS);
    Instant killed = deadline.plusSeconds(Math.min(grace, Integer.MAX_VALUE));
    return new End(killed.isBefore(done) ? killed : done, true);
  }

  /** As for Jobs, a deadline that has passed before the run counts from the run's start. */
  private Instant deadline(Instant start, long seconds) {
    return (start.plusSeconds(seconds).isAfter(runStart) ? start : runStart).plusSeconds(seconds);
  }
}
