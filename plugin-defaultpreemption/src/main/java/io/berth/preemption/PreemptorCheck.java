package io.berth.preemption;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.CustomReleases;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Instant;
import java.util.List;

/**
 * Whether a pod may preempt now. A pod that has preempted before waits for its victims, and for what else they leave behind, unless the node
 * that it is nominated to cannot take it in any case.
 *
 * <p>Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go (PodEligibleToPreemptOthers), v1.38.0-rc.0.
 */
final class PreemptorCheck {
  private static final PreemptionEligibility NEVER =
      PreemptionEligibility.notEligible("not eligible due to preemptionPolicy=Never.");
  private static final PreemptionEligibility VICTIMS_ARE_GOING =
      PreemptionEligibility.notEligible("not eligible due to a terminating pod on the nominated node.");
  private static final PreemptionEligibility RESIZE_VICTIMS_ARE_GOING =
      PreemptionEligibility.notEligible("not eligible due to a terminating pod on the assigned node.");

  private static final PreemptionEligibility NODE_IS_AWAY =
      PreemptionEligibility.notEligible("not eligible for up to a minute, in which the nominated node may recover.");

  private final Handle handle;
  private final RoomControl room;

  PreemptorCheck(Handle handle, RoomControl room) {
    this.handle = handle;
    this.room = room;
  }

  PreemptionEligibility eligible(CycleState state, Attempt attempt, NodeToStatus statuses) {
    PodInfo pod = attempt.preemptor;
    if (attempt.neverPreempts()) {
      return NEVER;
    }
    if (pod.resizeDeferred()) {
      return victimsAreGoing(attempt, pod.nodeName())
          ? RESIZE_VICTIMS_ARE_GOING
          : afterRelease(state, attempt, statuses.get(pod.nodeName()));
    }
    String nominated = nominatedNode(handle, pod);
    if (nominated.isEmpty() || statuses.get(nominated).code() != Code.UNSCHEDULABLE_AND_UNRESOLVABLE) {
      PreemptionEligibility eligibility = victimsAreGoing(attempt, nominated)
          ? VICTIMS_ARE_GOING
          : handle.runner().runVictimExtensionsPodEligibleToPreempt(pod, nominated);
      if (eligibility instanceof PreemptionEligibility.NotEligible) {
        return eligibility;
      }
    } else if (room.awaitsReturnOfNode(pod, statuses.get(nominated))) {
      return NODE_IS_AWAY;
    }
    return nominated.isEmpty() ? attempt.rules.mayPreempt() : afterRelease(state, attempt, statuses.get(nominated));
  }

  /** Asks the rules for preemptors, unless the pod's victims have yet to release the resource of a custom plugin. */
  private PreemptionEligibility afterRelease(CycleState state, Attempt attempt, Status onItsNode) {
    List<String> awaited = CustomReleases.awaitOwnVictims(handle, attempt.preemptor, state, onItsNode);
    return awaited.isEmpty()
        ? attempt.rules.mayPreempt()
        : PreemptionEligibility.notEligible("not eligible until its victims have released " + UnreleasedPods.inWords(awaited) + ".");
  }

  /** The nominator may be ahead of the pod's status. */
  static String nominatedNode(Handle handle, PodInfo pod) {
    String node = handle.nominator().nominatedNode(pod.uid());
    return node == null ? pod.nominatedNodeName() : node;
  }

  private boolean victimsAreGoing(Attempt attempt, String nominated) {
    NodeInfo node = handle.snapshot().node(nominated);
    if (node == null) {
      return false;
    }
    if (attempt.searchOfQueue().isPresent() && awaitsVictimsOfOthers(attempt.preemptor, node)) {
      return true;
    }
    for (PodInfo other : attempt.possibleVictims(node)) {
      if (other.terminating()
          && PreemptionExecutor.isVictim(other)
          && (leavesForAnother(other) || attempt.rules.mayEvict(other, node) instanceof PreemptionEligibility.Eligible)) {
        return true;
      }
    }
    return false;
  }

  /** The {@link QueueChoice} may have counted on other winners' victims of any priority, if they are due before the pod's own. */
  private boolean awaitsVictimsOfOthers(PodInfo pod, NodeInfo node) {
    Reservation own = handle.room().reservationOf(pod);
    if (own == null) {
      return false;
    }
    long grace = own.request().victims().stream().mapToLong(victim -> LeavingPods.graceSecondsOf(victim.pod())).max().orElse(0);
    Instant due = own.since().plusSeconds(grace);
    return node.pods().stream()
        .anyMatch(other -> leavesForAnother(other) && LeavingPods.endOfGrace(other).filter(end -> !end.isAfter(due)).isPresent());
  }

  /** The winner of that victim's room is counted on the node already, even if the victim belongs to another queue. */
  private boolean leavesForAnother(PodInfo victim) {
    return handle.room().isVictim(victim) && handle.room().isLeaving(victim);
  }
}
