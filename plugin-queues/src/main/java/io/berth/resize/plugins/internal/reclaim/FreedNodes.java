package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.ShortcutCheck;
import io.berth.framework.disruption.internal.TrialView;
import io.berth.framework.disruption.internal.TrialView.Assumption;
import io.berth.framework.internal.EnginePlanning;
import io.berth.framework.internal.NeedlessCycles;
import io.berth.framework.internal.RejectionKind;
import io.berth.framework.internal.RejectionKinds;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.search.WaitingJob;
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
    boolean mayGain = !EnginePlanning.canBeginTrial(handle)
        || members.stream().anyMatch(member -> mayFitOtherNodes(member, rejectedBy) || mayGainByFailing(member))
        || mayFit(members, rejectedBy, nodes);
    if (!mayGain) {
      ShortcutCheck.of(handle).run(() -> checkFitsNowhere(pod));
    }
    return mayGain;
  }

  private void checkFitsNowhere(PodInfo pod) {
    WaitingJob job = WaitingJob.of(pod, handle);
    if (job != null && !job.placeIn(handle, TrialView.PREEMPTING.assuming(Assumption.ONLY_A_CHECK)).isEmpty()) {
      ShortcutCheck.of(handle).fail(job.name() + " is spared its cycle, but it fits");
    }
  }

  /** A departure may also have made room under a bound, or brought the pod's queue within its quota, which opens held room. */
  private boolean mayFitOtherNodes(PodInfo pod, Set<String> rejectedBy) {
    HeldRoom held = HeldRoom.of(handle);
    return !rejectedBy.stream().allMatch(plugin -> isAboutOneNode(plugin, pod)) || !held.ownNode(pod).isEmpty() || held.hasLastResort(pod);
  }

  /** Without bounds, the plugin of the queues rejects only other node pools, shared GPUs and victims. */
  private boolean isAboutOneNode(String plugin, PodInfo pod) {
    RejectionKind kind = RejectionKinds.of(handle).kindOf(plugin);
    return kind.isAboutOneNode() || (kind == RejectionKind.QUEUE && queues.boundsOf(queues.job(pod).membership()).isEmpty());
  }

  private boolean mayGainByFailing(PodInfo pod) {
    return queues.counted(pod) == null || pod.isSystemCritical() || shared.hasPlaceholders()
        || queues.placed().hasBelow(queues.job(pod).membership().queue(), queues.priority(pod));
  }

  /** Another plugin's rejection needs a cycle too, so that the pod hears that plugin's events. */
  private boolean mayFit(List<PodInfo> members, Set<String> rejectedBy, Set<String> nodes) {
    TrialView asInCycle = queues.nodeView().assuming(Assumption.LOWER_PREEMPTORS_YIELD);
    return asInCycle.trial(handle, trial -> members.stream().flatMap(member -> trial.fits(member, nodes).values().stream())
        .anyMatch(status -> !status.isRejected() || !rejectedBy.contains(String.valueOf(status.plugin()))));
  }
}
