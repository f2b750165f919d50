package io.berth.services.internal.ports;

/** The {@link SchedulingRules} by which the decisions about one profile's pods differ from those of kube-scheduler. */
public enum ProfileRule {
  /** A preemptor holds topology domains and its {@code ReadWriteOncePod} volumes, and not only room on its node. */
  HOLDS_DOMAINS,
  /** A search for victims counts the earlier winners in the job's spread constraints, and a winner's cycle does not count later ones. */
  SPREADS_IN_ORDER_OF_WINNERS,
  /** A preemptor does not wait for a hanging pod, and has the brake. A gang needs no rule for this. */
  AVOIDS_HANGING_PODS,
  /** The resources that a victim has yet to release are coming free for all once no winner awaits them. */
  SHARES_UNAWAITED_RELEASES,
  /** A request without victims waits for a node that is away, and none waits for one that is being removed. */
  AWAITS_RETURNING_NODES,
  /** A winner does not wait for the victims of a later preemptor that had to leave it its room. */
  PASSES_LATER_PREEMPTORS,
  /** The devices of a gang's member are free only once the scheduler has seen its end. */
  KEEPS_DEVICES_UNTIL_MEMBER_ENDS,
  /** A node that offers its GPUs both by a device plugin and by a DRA driver is used through only one of them. */
  USES_ONE_GPU_OFFER,
  /** A pod prefers other nodes to those whose kubelets have lately rejected a pod of its controller. */
  AVOIDS_REJECTING_NODES
}
