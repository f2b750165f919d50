package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.internal.EnginePlanning;
import io.berth.framework.internal.NeedlessCycles;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a job is retried after pods have left some nodes. It keeps its refusal, and has no cycle, if all of this holds:
 *
 * <ul>
 *   <li>Only filters that look at one node have rejected it, so the other nodes would still do so.
 *   <li>A failed cycle would do nothing for it. It has nothing to preempt, and the rounds of reclaims serve it without a cycle.
 *   <li>None of its pods fits a freed node.
 * </ul>
 */
final class FreedNodes implements NeedlessCycles.Rule {
  private static final Set<String> ABOUT_ONE_NODE = Set.of("NodeResourcesFit", "NodeAffinity", "TaintToleration", "NodeUnschedulable");

  private final Handle handle;
  private final SharedFairShare shared;
  private final SchedulerQueues queues;

  FreedNodes(Handle handle, SharedFairShare shared) {
    this.handle = handle;
    this.shared = shared;
    this.queues = shared.queues;
  }

  @Override
  public boolean mayGain(PodInfo pod, Set<String> rejectedBy, Set<String> nodes) {
    PodGroupState gang = handle.podGroups().canBePlacedAlone(pod) ? null : handle.podGroups().of(pod);
    List<PodInfo> members = gang == null ? List.of(pod) : gang.pending();
    return !EnginePlanning.canBeginTrial(handle)
        || members.stream().anyMatch(member -> mayFitOtherNodes(member, rejectedBy) || mayGainByFailing(member))
        || HeldRoom.of(handle).byPriority(() -> mayFit(members, rejectedBy, nodes)); // sees held room as a cycle does
  }

  /** A departure may also have made room under a bound, or brought the pod's queue within its quota, which opens held room. */
  private boolean mayFitOtherNodes(PodInfo pod, Set<String> rejectedBy) {
    HeldRoom held = HeldRoom.of(handle);
    return !rejectedBy.stream().allMatch(plugin -> isAboutOneNode(plugin, pod)) || !held.ownNode(pod).isEmpty() || held.hasLastResort(pod);
  }

  /** Without bounds, the plugin of the queues rejects only other node pools, shared GPUs and victims. */
  private boolean isAboutOneNode(String plugin, PodInfo pod) {
    return ABOUT_ONE_NODE.contains(plugin)
        || (plugin.equals(QueueCapacity.NAME) && queues.boundsOf(queues.job(pod).membership()).isEmpty());
  }

  private boolean mayGainByFailing(PodInfo pod) {
    return queues.counted(pod) == null || pod.isSystemCritical() || shared.hasPlaceholders()
        || queues.placed().hasBelow(queues.job(pod).membership().queue(), queues.priority(pod));
  }

  /** Another plugin's rejection needs a cycle too, so that the pod hears that plugin's events. */
  private boolean mayFit(List<PodInfo> members, Set<String> rejectedBy, Set<String> nodes) {
    return queues.nodeTrial(trial -> members.stream().flatMap(member -> trial.fits(member, nodes).values().stream())
        .anyMatch(status -> !status.isRejected() || !rejectedBy.contains(String.valueOf(status.plugin()))));
  }
}
