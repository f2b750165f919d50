package io.berth.app.workload.internal;

import io.berth.framework.Timers;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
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
 * Ends running pods by time. A pod succeeds when its {@linkplain RunTimes run time} is over. If its {@code activeDeadlineSeconds} are over
 * first, its kubelet stops it, and it fails after its grace period.
 */
final class TimedEnds {
  private static final long DEFAULT_GRACE_SECONDS = 30;
  private static final int KILLED = 137;

  private final InMemoryCluster cluster;
  private final Timers timers;
  private final Instant runStart;
  private final Map<String, Scheduled> byUid = new HashMap<>();
  /** When each pod that a run waits for was scheduled to end, by UID; the earliest first. */
  private final Map<String, Long> awaited = new LinkedHashMap<>();

  private record End(Instant at, boolean failed) {}

  private record Scheduled(End end, Timers.Timer timer) {}

  TimedEnds(InMemoryCluster cluster, Timers timers) {
    this.cluster = cluster;
    this.timers = timers;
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
    return byUid.values().stream().map(scheduled -> scheduled.end().at()).min(Comparator.naturalOrder());
  }

  /** Schedules, moves or cancels the end of a bound pod. */
  void changed(Pod pod) {
    String uid = pod.getMetadata().getUid();
    End end = PodStates.isActive(pod) && PodStates.phase(pod).equals("Running") ? endOf(pod) : null;
    Scheduled before = byUid.get(uid);
    if (Objects.equals(end, before == null ? null : before.end())) {
      return;
    }
    forget(pod);
    if (end != null) {
      Duration left = Duration.between(timers.now(), end.at());
      byUid.put(uid, new Scheduled(end, timers.schedule(left.isNegative() ? Duration.ZERO : left, () -> finish(pod, end.failed()))));
      if (RunTimes.isGiven(pod) && !isReplacedForEver(pod)) {
        awaited.put(uid, timers.nanoTime());
      }
    }
  }

  void forget(Pod pod) {
    awaited.remove(pod.getMetadata().getUid());
    Scheduled scheduled = byUid.remove(pod.getMetadata().getUid());
    if (scheduled != null) {
      scheduled.timer().cancel();
    }
  }

  private static boolean isReplacedForEver(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    return owner != null && !owner.getKind().equals("Job") && Workloads.kind(owner).isPresent();
  }

  private @Nullable End endOf(Pod pod) {
    Duration runTime = RunTimes.of(pod);
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    if (runTime == null && seconds == null) {
      return null;
    }
    Instant start = pod.getStatus().getStartTime() == null ? runStart : Instant.parse(pod.getStatus().getStartTime());
    Instant done = runTime == null ? Instant.MAX : start.plus(runTime);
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

  /** The kubelet of an unreachable node cannot report the end; {@link #changed} is called again when the node is back. */
  private void finish(Pod known, boolean failed) {
    forget(known);
    Pod pod = cluster.get(known);
    if (pod == null || !pod.getMetadata().getUid().equals(known.getMetadata().getUid()) || !PodStates.isActive(pod)
        || Kubelets.isUnreachable(cluster.node(PodStates.node(pod)))) {
      return;
    }
    Pod ended = PodStates.exited(pod, failed ? KILLED : 0, timers.now());
    if (failed) {
      ended.getStatus().setReason("DeadlineExceeded");
      ended.getStatus().setMessage("Pod was active on the node longer than the specified deadline");
    }
    cluster.updateStatus(ResourceKind.PODS, ended);
  }
}
