package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.internal.kubelet.ContainerFaults;
import io.berth.simulator.internal.kubelet.KubeletEnvironment.End;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The times at which running pods end. A pod succeeds when its {@linkplain RunTimes run time} is over, less the work that its
 * predecessors have {@linkplain Checkpoints saved}. If its {@code activeDeadlineSeconds} are over first, its kubelet stops it, and it fails
 * after its grace period. The run time does not pass while a fault keeps the pod's containers from running, and begins again after it.
 */
final class TimedEnds {
  private static final long DEFAULT_GRACE_SECONDS = 30;
  /** More than a Job allows by default, so that a run shows the Job's failure. */
  private static final int AWAITED_RESTARTS = 10;

  private final InMemoryCluster cluster;
  private final Timers timers;
  private final Checkpoints checkpoints;
  private final Instant runStart;
  private final Map<String, End> byUid = new HashMap<>();
  /** When each pod that a run waits for was scheduled to end, by UID; the earliest first. */
  private final Map<String, Long> awaited = new LinkedHashMap<>();
  /** The UIDs of the pods that a fault keeps from running. */
  private final Set<String> idle = new HashSet<>();
  /** When each pod last started after a fault, by UID. */
  private final Map<String, Instant> resumed = new HashMap<>();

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
    boolean runs = PodPhases.of(pod).equals("Running");
    boolean timed = PodStates.isActive(pod) && (runs || isIdle(pod)) && isTimed(pod)
        && Kubelets.isReachable(cluster.node(PodStates.node(pod)));
    if (timed && !isIdle(pod)) {
      checkpoints.works(pod, workStartOf(pod));
    } else {
      checkpoints.stopped(pod);
    }
    End end = timed ? endOf(pod) : null;
    boolean awaits = timed && runs && !isReplacedForEver(pod) && isWorthAwaiting(pod);
    if (Objects.equals(end, byUid.get(uid)) && awaits == awaited.containsKey(uid)) {
      return;
    }
    cancel(pod);
    if (end != null) {
      byUid.put(uid, end);
    }
    if (awaits) {
      awaited.put(uid, timers.nanoTime());
    }
  }

  /** A crash loop that saves no work has no end, so a run waits only for its first restarts. */
  private static boolean isWorthAwaiting(Pod pod) {
    Duration crashAfter = ContainerFaults.crashAfter(pod).orElse(null);
    if (crashAfter == null) {
      return RunTimes.isGiven(pod);
    }
    return (RunTimes.isGiven(pod) && Checkpoints.savesWithin(pod, crashAfter)) || pod.getStatus().getContainerStatuses().stream()
        .allMatch(container -> Objects.requireNonNullElse(container.getRestartCount(), 0) < AWAITED_RESTARTS);
  }

  boolean isIdle(Pod pod) {
    return idle.contains(pod.getMetadata().getUid());
  }

  /** Notes that a fault keeps the pod from running. */
  void interrupt(Pod pod) {
    idle.add(pod.getMetadata().getUid());
    changed(pod);
  }

  /** Notes that the pod starts after a fault. */
  void resume(Pod pod) {
    idle.remove(pod.getMetadata().getUid());
    resumed.put(pod.getMetadata().getUid(), timers.now());
    checkpoints.restarted(pod);
    changed(pod);
  }

  void deleted(Pod pod) {
    checkpoints.stopped(pod);
    cancel(pod);
    idle.remove(pod.getMetadata().getUid());
    resumed.remove(pod.getMetadata().getUid());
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
        || annotations.containsKey(ContainerFaults.CRASH_AFTER) || pod.getSpec().getActiveDeadlineSeconds() != null;
  }

  private Instant startOf(Pod pod) {
    return pod.getStatus().getStartTime() == null ? runStart : Instant.parse(pod.getStatus().getStartTime());
  }

  private Instant workStartOf(Pod pod) {
    return resumed.getOrDefault(pod.getMetadata().getUid(), startOf(pod));
  }

  private @Nullable End endOf(Pod pod) {
    Duration runTime = isIdle(pod) ? null : RunTimes.of(pod);
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    if (runTime == null && seconds == null) {
      return null;
    }
    Instant start = startOf(pod);
    Instant done = runTime == null ? Instant.MAX : workStartOf(pod).plus(runTime).minus(checkpoints.inheritedBy(pod));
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
