package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The deleted pods whose grace period is running. The kubelet ends them. Pods that were terminating when they were loaded, and those of
 * unreachable nodes, are not among them. On a node that is gone or out of service they are removed at once, as by upstream's pod garbage
 * collector. Finalizers keep no pod, since their controllers are not simulated.
 */
final class Departures {
  private final InMemoryCluster cluster;
  private final Timers timers;
  private final Set<String> leaving = new HashSet<>();
  private final StopTimes stopTimes;
  private final Map<String, Duration> stopTimeByUid = new HashMap<>();

  Departures(InMemoryCluster cluster, Timers timers) {
    this.cluster = cluster;
    this.timers = timers;
    stopTimes = new StopTimes(cluster);
  }

  /** Returns whether the grace period of a pod is running whose UID does not match. */
  boolean isUnderWayExcept(Predicate<String> uids) {
    return !leaving.stream().allMatch(uids);
  }

  /** Returns the grace period of a pod that is leaving, or its {@linkplain StopTimes stop time} if that is less; empty for other pods. */
  Optional<Duration> timeToStop(Pod pod) {
    String uid = pod.getMetadata().getUid();
    Duration grace = Duration.ofSeconds(grace(pod));
    return leaving.contains(uid) ? Optional.of(Collections.min(List.of(grace, stopTimeByUid.getOrDefault(uid, grace)))) : Optional.empty();
  }

  /** Notes the update of a bound pod. */
  void updated(Pod before, Pod pod) {
    if (pod.isMarkedForDeletion() && !before.isMarkedForDeletion()) {
      begin(pod);
    }
    if (PodPhases.isFinished(pod) && grace(pod) == 0 && leaving.contains(pod.getMetadata().getUid())) {
      collect(pod); // a kubelet's deletion leaves such a pod to its finalizers
    }
  }

  void forget(Pod pod) {
    leaving.remove(pod.getMetadata().getUid());
    stopTimeByUid.remove(pod.getMetadata().getUid());
  }

  /** Lets a terminating pod leave, as far as the present state of its node allows. */
  void begin(Pod pod) {
    Node node = cluster.node(PodStates.node(pod));
    if (node == null || NodeStates.isOutOfService(node) || PodPhases.isFinished(pod)) {
      leaving.add(pod.getMetadata().getUid());
      collect(pod);
    } else if (Kubelets.isUnreachable(node)) {
      forget(pod);
    } else if (leaving.add(pod.getMetadata().getUid())) {
      stopTimes.next(pod).ifPresent(time -> stopTimeByUid.put(pod.getMetadata().getUid(), time));
    }
  }

  /** Removes the pod, if it still exists. */
  void collect(Pod pod) {
    timers.schedule(Duration.ZERO, () -> {
      Pod there = cluster.get(pod);
      if (there != null && there.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
        if (!PodPhases.isFinished(there)) {
          cluster.update(Fields.with(there, "status.phase", "Failed")); // this removes a pod without a grace period
        }
        Optional.ofNullable(cluster.get(pod)).ifPresent(cluster::remove);
      }
    });
  }

  private static long grace(Pod pod) {
    return Objects.requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
  }
}
