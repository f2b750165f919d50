package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.room.Evictor;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.Set;

/**
 * Tells the pods that leave by accident from those that finish or are scaled down. Only the first pass their age on.
 *
 * <p>For example, a pod that is evicted from a cordoned node has lost it. A pod that fails on a healthy node counts only if its Job goes on.
 */
final class NodeLosses {

  /** The reasons of the condition {@code DisruptionTarget} that always mean a lost node or device. */
  private static final Set<String> REASONS = Set.of("DeletionByTaintManager", "DeletionByDeviceTaintManager", "DeletionByPodGC");

  private final Handle handle;
  private final Lister<Node> nodes;
  private final Set<String> profiles;

  /** Creates the test for the pods of these profiles. The set is read live. */
  NodeLosses(Handle handle, Set<String> profiles) {
    this.handle = handle;
    this.nodes = handle.lister(ResourceKind.NODES);
    this.profiles = profiles;
  }

  /** Returns whether a pod with a node has crashed or was disrupted, and its Job will replace it. */
  boolean isRetriedByItsJob(PodInfo pod) {
    JobState job = WatchedJobs.of(handle).state(WatchedJobs.jobOf(pod));
    if (job == null || !job.goesOn() || !profiles.contains(pod.schedulerName())) {
      return false;
    }
    return Evictor.isDisrupted(pod) ? job.hasRetriesLeft() || job.ignoresDisruptions()
        : job.hasRetriesLeft() && handle.podGroups() instanceof PodGroupIndex groups && groups.hasFailed(pod);
  }

  /** Returns whether another client than the pod's owner removes it. Some drains delete pods, and leave their Jobs. */
  boolean isEvictedByOthers(PodInfo pod) {
    JobState job = WatchedJobs.of(handle).state(WatchedJobs.jobOf(pod));
    return Evictor.isDisrupted(pod) || (pod.terminating() && job != null && job.goesOn());
  }

  /** Judges the last version of a pod that has begun to terminate, or has ended without that. */
  boolean hasLostItsNode(PodInfo pod) {
    if (pod.nodeName().isEmpty() || !profiles.contains(pod.schedulerName())
        || OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet")) {
      return false;
    }
    Node node = nodes.get("", pod.nodeName());
    if (Evictor.isDisrupted(pod)) {
      PodCondition disruption = requireNonNull(PodConditions.find(pod.pod(), "DisruptionTarget"));
      return node == null || NodeStates.isClosed(node) || REASONS.contains(String.valueOf(disruption.getReason()));
    }
    if (pod.terminating()) { // some drains delete pods, but so does a service that shrinks
      return !LongRunning.restartsAlways(pod) && (node == null || NodeStates.isClosed(node));
    }
    return node == null || NodeStates.hasFailed(node); // the watch does not show the last status of a pod that has ended
  }
}
