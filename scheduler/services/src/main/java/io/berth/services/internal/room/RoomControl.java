package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.RoomAccess;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.ProfileRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The room service as Berth's own plugins see it. For the scheduler's thread. */
public interface RoomControl extends RoomAccess {
  /** Returns whether the pod is bound or reserved. */
  boolean isPlaced(PodInfo pod);

  /** Returns whether the pod has room that no other search may replace. */
  boolean isManaged(PodInfo pod);

  /** Returns whether a new leader has found the pod nominated to a node on which the leaving pods free too little for it. */
  boolean isOverbooked(PodInfo pod);

  /** Returns whether the pod is being nominated for a new request of a search outside its cycle. No pod has been evicted for it yet. */
  boolean isOpeningFor(PodInfo pod);

  /** Returns whether any pod {@linkplain #isVictim is a victim}. */
  boolean hasVictims();

  /** Returns whether a terminating pod has overrun its grace period by 30 s, and so counts as staying. */
  boolean hangs(PodInfo pod);

  /** Returns when a pod that overruns its grace period begins to count as staying, or {@link Instant#MAX} if it is not terminating. */
  Instant hangsAt(PodInfo pod);

  /** Returns all pods that {@linkplain #isLeaving are leaving} their nodes, in the order in which they began to. */
  List<PodInfo> leavingPods();

  /** Returns the pods that leave or have left any node for a request. */
  List<PodInfo> leavingFor(Reservation reservation);

  /** Returns the pods that leave or have left the node on which room is held for a winner. */
  List<PodInfo> leavingFor(PodInfo winner);

  /** Returns whether the request awaits no pod any more, so that {@link Reservation#awaited} lists only resources. */
  boolean hasOnlyDepartedVictims(Reservation reservation);

  /** Returns the victim rules without the minimum run times that end by the horizon. */
  VictimRules victimRulesAt(Instant horizon, EvictionCause cause, PodInfo preemptor);

  /** Returns why the victim rules protect one of the request's victims from all its winners. */
  Optional<String> protectionIn(RoomRequest request);

  /** Returns whether these limits would allow a request with so many victims now. */
  boolean allowsEvictions(EvictionLimits configured, int victims);

  /** Returns whether a preemptor must wait for its nominated node, which has this status in its cycle, instead of evicting elsewhere. */
  boolean awaitsReturnOfNode(PodInfo pod, Status status);

  /** Brings {@link Reservation#isReplaceable} up to date with the nodes. It may run trials. */
  void judgeNodes(Reservation reservation);

  /** Ends a request whose room a job with a better right needs. That does not count for the brake. */
  void revoke(Reservation reservation, String why);

  /** Lets a victim of a plan stay, unless it has been evicted already. */
  void callOff(Reservation reservation, PodInfo victim);

  /**
   * Adds a callback for each change of a pod that the watch shows, and for a pod that becomes or ceases to be a victim, or begins to hang.
   */
  void onPodChange(Handle plugin, Consumer<PodInfo> callback);

  /** Ends a plan that has timed out, as {@link Takeover#keepWaiting} does. */
  void keepWaiting(Reservation plan, Runnable endPlan);

  /** Returns whether the pod is in a gang, or has {@link ProfileRule#AVOIDS_HANGING_PODS}. Any other waits, as upstream. */
  boolean avoidsHangingPods(PodInfo pod);

  /** Returns whether the pod preempts exactly as in kube-scheduler with its default gates, and so without the brake. */
  boolean followsUpstream(PodInfo pod);
}
