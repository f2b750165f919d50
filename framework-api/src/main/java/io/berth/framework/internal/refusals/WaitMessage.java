package io.berth.framework.internal.refusals;

import java.util.Arrays;

/**
 * The texts that explain a wait. Each has the fact with its figure, and then one action. Neither defines a term or repeats the other.
 *
 * <p>Users' tests may match the phrases that {@code docs/reference/messages.md} promises. A promised phrase that
 * does not help is a third part, which goes behind {@code Details:}.
 */
public enum WaitMessage {
  // The job cannot run as it is.
  QUEUE_UNUSABLE(RefusalKind.INVALID_QUEUE,
      "The pod cannot be admitted to a queue: %s.",
      "%s."),
  GANG_INCOMPLETE(RefusalKind.GANG_INCOMPLETE,
      "%s needs %s that start together, and the gang is not complete.",
      "If that lasts, check the workload's events, and its parallelism or replicas."),
  GANG_AWAITS_ITS_START(RefusalKind.GANG_INCOMPLETE,
      "%s needs %s that start together, and the gang is not complete. "
          + "Its JobSet may create the missing pods only after this one has started.",
      "If that lasts, change the JobSet as the details say."),
  GANG_BLOCKED(RefusalKind.GANG_INCOMPLETE,
      "The pod waits because the gang cannot be tried yet: %s.",
      "%s."),
  PLAN_UNDER_WAY(RefusalKind.BLOCKED,
      "The scheduler is rearranging pods to make room, and then tries this pod again.",
      Common.NO_ACTION),
  NO_NODES(RefusalKind.NO_SUITABLE_NODE,
      "%s has no node.",
      "Ask an administrator to add one."),
  SELECTOR(RefusalKind.NO_SUITABLE_NODE,
      "No node matches the pod's node selector or affinity%s.",
      "Correct the selector, or add such a node."),
  OTHER_POOL(RefusalKind.NO_SUITABLE_NODE,
      "The pod selects only nodes outside the node pool of its queue%s.",
      "Change its selector or its queue."),
  POD_TOO_LARGE(RefusalKind.NO_SUITABLE_NODE,
      "No node is large enough: the pod requests %s, and the largest node that it may use has %s.",
      "Request less, or %s."),
  REQUESTS_TOO_LARGE(RefusalKind.NO_SUITABLE_NODE,
      "No node is large enough for all of the pod's requests together%s.",
      "Request less, or %s."),
  RESOURCE_TOO_SMALL(RefusalKind.NO_SUITABLE_NODE,
      "No node that the pod may use has enough %s.",
      "Request less, or %s."),
  RESOURCE_MISSING(RefusalKind.NO_SUITABLE_NODE,
      "No node that the pod may use offers %s.",
      "Correct the request, or add such a node."),
  CLASS_MISSING(RefusalKind.NO_SUITABLE_NODE,
      "The pod claims the device class %s, which does not exist.",
      "Correct the claim, or install the driver."),
  DEVICES_MISSING(RefusalKind.NO_SUITABLE_NODE,
      "No node that the pod may use has the devices that it asks for%s, even when all are free.",
      "Check the counts and selectors in its claims."),
  VOLUMES(RefusalKind.NO_SUITABLE_NODE,
      "No node that suits the pod can have its volumes%s.",
      "Check its PersistentVolumeClaims."),
  NODES_LEAVING(RefusalKind.NO_SUITABLE_NODE,
      "The job would fit with %s; %s being removed.",
      "Wait for new nodes, or add some."),
  NODES_CORDONED(RefusalKind.NO_SUITABLE_NODE,
      "The job would fit with %s, which %s cordoned.",
      "Ask an administrator when the cordon is lifted."),
  NODES_TAINTED(RefusalKind.NO_SUITABLE_NODE,
      "The job would fit with %s.",
      "Add a toleration, or other nodes."),
  NODES_STARTING(RefusalKind.NO_SUITABLE_NODE,
      "The job would fit with %s; %s still starting.",
      Common.NO_ACTION),
  NODES_BROKEN(RefusalKind.NO_SUITABLE_NODE,
      "The job would fit with %s, which marks a node that is not working.",
      "Wait for a repair, or add nodes."),
  GANG_TOO_LARGE(RefusalKind.GANG_TOO_LARGE,
      "%s, but its nodes hold only %s even when empty.",
      "Use fewer or smaller pods and a lower minimum, or add nodes."),
  DOMAINS_TOO_SMALL(RefusalKind.GANG_TOO_LARGE,
      "%s, but no such domain holds more than %s even when empty.",
      "Use fewer or smaller pods, or require a wider topology."),
  UNMET_AFFINITY(RefusalKind.FILTERED,
      "No suitable node is near a pod that matches the job's required pod affinity%s.",
      "Start that pod, or correct the affinity."),
  FILTERED(RefusalKind.FILTERED,
      "The job is rejected by %s, for the reason that follows.",
      "Correct that in the pod template, or ask an administrator."),
  FILTERED_FOR_NOW(RefusalKind.FILTERED,
      "The job is rejected by %s, for the reason that follows;",
      "wait for pods to end, or ask an administrator."),
  FILTERED_WITHOUT_VICTIMS(RefusalKind.FILTERED,
      "Queue %s cannot reclaim its %s, because %s.",
      "Correct that in the pod template, or ask an administrator.",
      Common.EVICTING_IS_NO_HELP),
  FILTERED_FOR_NOW_WITHOUT_VICTIMS(RefusalKind.FILTERED,
      "Queue %s cannot reclaim its %s, because %s;",
      "wait for pods to end, or ask an administrator.",
      Common.EVICTING_IS_NO_HELP),

  // Its queue is at its limit or above its share.
  AT_LIMIT(RefusalKind.QUEUE_LIMIT,
      "%s has too little left of its limit of %s.",
      "Wait for its other pods to end, or ask for a higher limit."),
  AT_QUOTA(RefusalKind.QUEUE_LIMIT,
      "%s has too little left of its guaranteed quota of %s, and a non-preemptible job may not borrow.",
      Common.HOW_TO_BORROW),
  LARGER_THAN_LIMIT(RefusalKind.QUEUE_LIMIT,
      "The job alone requests more than the limit of %s, which is %s, so waiting does not help.",
      "Request less, or ask for a higher limit."),
  LIMIT_IS_ZERO(RefusalKind.QUEUE_LIMIT,
      "The job alone requests more than the limit of %s, which is %s.",
      "Ask to raise spec.resources.%s.limit in that Queue (unset means 0)."),
  LARGER_THAN_QUOTA(RefusalKind.QUEUE_LIMIT,
      "The job alone requests more than the guaranteed quota of %s, which is %s, and a non-preemptible job may not borrow.",
      Common.HOW_TO_BORROW),
  CHARGED_TOO_MUCH(RefusalKind.QUEUE_LIMIT,
      "On the free nodes, the job would exceed the %s of queue %s, since it counts with the most GPUs that it could get there.",
      "Request only a size that fits, or ask an administrator for more."),
  SURGE(RefusalKind.QUEUE_LIMIT,
      "%s has too little left of its %s of %s for this extra pod of a rolling update.",
      "If the Deployment can run one replica short, set maxSurge: 0 and maxUnavailable: 1."),
  RECLAIM_ABOVE_QUOTA(RefusalKind.QUEUE_LIMIT,
      "Queue %s uses %s for non-preemptible pods, and %s more would exceed its quota of %s.",
      Common.HOW_TO_BORROW),
  ABOVE_SHARE(RefusalKind.ABOVE_SHARE,
      "Queue %s uses %s, and %s more would exceed its fair share of %s, so the job cannot reclaim;",
      "%s."),
  ONLY_A_LOAN(RefusalKind.ONLY_A_LOAN,
      "Queue %s would get %s only as a loan, and %s;",
      "%s."),
  OWNER_WAITS(RefusalKind.OWNER_WAITS,
      "No pod is evicted for the job, because it would borrow room that queue %s waits for;",
      "wait for pods to end, or ask for a higher quota."),
  OWNER_WAITS_FOR_PARENT(RefusalKind.OWNER_WAITS,
      "The job waits behind queue %s, because its parent queue would exceed its quota;",
      Common.WAIT),

  // The pods in its way are protected.
  BORROWERS_PROTECTED(RefusalKind.VICTIMS_PROTECTED,
      "Queue %s can reclaim its %s from %s, when a borrower's %s ends.",
      Common.NO_ACTION),
  LOWER_PRIORITIES_PROTECTED(RefusalKind.VICTIMS_PROTECTED,
      "The job can preempt from %s, when the minimum run time of a job with a lower priority ends.",
      Common.NO_ACTION,
      "The jobs that it could evict have started too recently."),
  SEVERAL_PROTECTED(RefusalKind.VICTIMS_PROTECTED,
      "The job can evict other pods from %s, when enough of them have had their minimum run time.",
      Common.NO_ACTION,
      "The jobs that it could evict are still protected."),
  OWN_DELAY(RefusalKind.EVICTIONS_DELAYED,
      "The job can evict other pods from %s, when its own preemptionDelay ends.",
      "To start sooner, shorten it in the annotation kai.scheduler/preemption-delay, or in the PodGroup."),
  CHEAPER_VICTIMS(RefusalKind.EVICTIONS_DELAYED,
      "The job gets its room by %s, when it may evict jobs that lose much less work.",
      Common.NO_ACTION,
      "Evicting other jobs now would waste much of their work."),
  SPARES_VICTIMS(RefusalKind.EVICTIONS_DELAYED,
      "A new node is coming, so %s, and evicts no other job before %s.",
      Common.NO_ACTION),
  AWAITS_AUTOSCALER(RefusalKind.EVICTIONS_DELAYED,
      "The job waits until %s for a node from an autoscaler, and only then evicts other jobs.",
      Common.NO_ACTION),
  AWAITS_RETURN(RefusalKind.EVICTIONS_DELAYED,
      "The job waits for %s, whose outage may be short, and evicts no other job before %s.",
      Common.NO_ACTION),
  EVICTION_RATE(RefusalKind.EVICTIONS_DELAYED,
      "The job can reclaim its room from %s, when maxEvictionsPerMinute allows further evictions.",
      Common.NO_ACTION),
  EVICTIONS_PAUSED(RefusalKind.EVICTIONS_DELAYED,
      "No pod is evicted for the job until %s, because %s.",
      "Ask an administrator to look into that cause."),
  FURTHER_LOSSES(RefusalKind.EVICTIONS_DELAYED,
      "No pod is evicted yet, because the gang is also losing %s. It asks for room by %s.",
      Common.NO_ACTION),
  TOO_FEW_NODES_REMAIN(RefusalKind.EVICTION_REFUSED,
      "The gang is also losing %s, and too few nodes remain for it, so no pod is evicted.",
      "Ask an administrator to add nodes."),
  BUDGETS(RefusalKind.DISRUPTION_BUDGET,
      "Queue %s cannot reclaim its %s, because the borrowers' disruption budgets allow no eviction.",
      "Ask an administrator to relax those PodDisruptionBudgets."),
  NEVER_PREEMPTS(RefusalKind.EVICTION_REFUSED,
      "The job evicts no pod, because its preemptionPolicy is Never;",
      "wait for pods to end, or use another priority class."),
  SIZED_BY_CLAIMS(RefusalKind.EVICTION_REFUSED,
      "No pod is evicted and no room is reserved for the job, because its claims take CPUs or memory of its node;",
      Common.WAIT_OR_REQUEST_LESS),
  VICTIM_RULE(RefusalKind.EVICTION_REFUSED,
      "Queue %s cannot reclaim its %s, because %s;",
      Common.WAIT,
      "The jobs in its way may not be evicted."),
  PREEMPTOR_RULE(RefusalKind.EVICTION_REFUSED,
      "No room is reclaimed for the job: %s.",
      "If that lasts, show this to an administrator."),
  GAVE_UP(RefusalKind.EVICTION_REFUSED,
      "The search for victims has given up, because there are too many choices of pods to evict;",
      "wait for pods to end, or submit a smaller job."),
  PODS_PINNED(RefusalKind.PODS_UNMOVABLE,
      "The free room is fragmented, and a plan may not move %s of the pods in the way, one of which %s.",
      "Request less for each pod, or %s."),
  MOVES_LIMITED(RefusalKind.PODS_UNMOVABLE,
      "The free capacity is spread over several nodes, and %s.",
      "Request less for each pod, or %s."),

  // Capacity is reserved.
  ROOM_WON(RefusalKind.ROOM_COMING_FREE,
      "The job has won room%s, and gets it when the pods that are leaving have ended.",
      Common.NO_ACTION),
  PREDECESSOR(RefusalKind.ROOM_COMING_FREE,
      "The pod replaces a replica%s, and gets its room when that has shut down.",
      Common.NO_ACTION),
  TERMINATING_PODS(RefusalKind.ROOM_COMING_FREE,
      "The pod waits for %s, which is due by %s.",
      Common.NO_ACTION),
  DEVICES_COMING_FREE(RefusalKind.ROOM_COMING_FREE,
      "No pod is evicted for the job yet, because the devices of ended pods are being released.",
      Common.NO_ACTION),
  RELEASE_OVERDUE(RefusalKind.ROOM_COMING_FREE,
      "The job has won room, but pods that are gone have not released %s.",
      "Ask an administrator to check the controller that releases them."),
  NEW_NODES(RefusalKind.ROOM_COMING_FREE,
      "The gang waits for %s to start; its other nodes are kept for it until %s.",
      Common.NO_ACTION),
  LIMIT_RESERVED(RefusalKind.ROOM_COMING_FREE,
      "The job is first in line for the limit of queue %s, and asks for nodes when enough of that queue's pods have ended.",
      Common.NO_ACTION),
  LIMIT_RESERVED_FOR_NODES(RefusalKind.ROOM_COMING_FREE,
      "The job asks an autoscaler for nodes, and later jobs of queue %s wait for it until %s at most. After that, they go first.",
      "If no node comes, check that a node group can run its pods."),
  TURN_WITH_START(RefusalKind.OWN_TURN,
      "It is the job's turn, and it can start by %s, when the pods in its way have reached their deadlines.",
      Common.NO_ACTION),
  TURN(RefusalKind.OWN_TURN,
      "It is the job's turn: room on %s is reserved for it, and it starts when the pods in its way have ended.",
      Common.NO_ACTION),
  HELD_FOR_TURN_WITH_START(RefusalKind.ROOM_HELD,
      "The free room is held for %s, whose turn it is, until %s.",
      "To run meanwhile, set an activeDeadlineSeconds in the pod template that stops this job before then."),
  HELD_FOR_TURN(RefusalKind.ROOM_HELD,
      "The free room is held for %s, whose turn it is, and its start is not known;",
      Common.WAIT),
  HELD_FOR_PREEMPTOR(RefusalKind.ROOM_HELD,
      "The free room is held for %s, which is nominated to the node and waits for evicted pods to end;",
      Common.WAIT_OR_ADD_NODES),
  HELD_FOR_REPLACEMENT(RefusalKind.ROOM_HELD,
      "Another workload is replacing a pod. The free room is held for %s;",
      Common.WAIT_OR_ADD_NODES),
  HELD_FOR_NEW_NODES(RefusalKind.ROOM_HELD,
      "The free room is held for %s, whose other nodes are starting, until %s at the latest;",
      Common.WAIT_OR_ADD_NODES),
  HELD_FOR_PLAN(RefusalKind.ROOM_HELD,
      "The free room is held for a placement plan that is moving pods to fit another job.",
      Common.NO_ACTION),

  // Too little is free.
  CLUSTER_FULL(RefusalKind.CLUSTER_FULL,
      "%s, but its nodes have %s free;",
      Common.WAIT_OR_REQUEST_LESS,
      "The nodes that the job may use are too full. The job starts when running pods free enough capacity."),
  DOMAIN_FULL(RefusalKind.CLUSTER_FULL,
      "%s, but its nodes have %s free.",
      "Wait for room or a node there, or restart the whole gang."),
  RESIZE_DEFERRED(RefusalKind.CLUSTER_FULL,
      "The resize to %s is deferred, because the other pods on node %s leave only %s;",
      Common.WAIT_OR_REQUEST_LESS),
  FRAGMENTED(RefusalKind.FRAGMENTED,
      "%s, but the free room is fragmented: %s in all, and %s;",
      "wait for pods to end, or request less for each pod."),
  SUBGROUPS_FRAGMENTED(RefusalKind.FRAGMENTED,
      "%s, but too few domains have room for a subgroup, which must lie in one %s;",
      "wait for pods to end, or require a wider topology."),
  OTHER_RESOURCE(RefusalKind.OTHER_RESOURCE,
      "The nodes with %s free lack the %s that the pod also requests;",
      Common.WAIT_OR_REQUEST_LESS),
  BEHIND_SERVERS(RefusalKind.PASSED_OVER,
      "The job needs the room of notebooks or servers on %s, so later jobs may start first.",
      "Ask their owners to stop them, or request less.",
      "The job is passed over, because it needs the room of pods that do not end, such as notebooks or servers."),
  BEHIND_OVERDUE_PODS(RefusalKind.PASSED_OVER,
      "The job needs room on %s from pods that have not ended in time, so later jobs may start first.",
      "Wait for those pods, or request less."),
  NO_PLAN(RefusalKind.NO_PLAN,
      "The job fits on no node, and the scheduler has found no pods to move for it.",
      "Check its requests and rules against the details."),
  NO_PLAN_YET(RefusalKind.NO_PLAN,
      "The job fits on no node, and has no plan: %s.",
      "If that lasts, check its requests and rules against the details."),
  TURN_LOST(RefusalKind.PASSED_OVER,
      "The job has lost its turn for reserved room, because %s;",
      Common.WAIT_OR_ADD_NODES);

  /** The parts that many texts share. */
  private static final class Common {
    static final String NO_ACTION = "No action is needed.";
    static final String WAIT = "wait for pods to end.";
    static final String WAIT_OR_ADD_NODES = "wait for pods to end, or ask for more nodes.";
    static final String WAIT_OR_REQUEST_LESS = "wait for pods to end, or request less.";
    static final String HOW_TO_BORROW =
        "To borrow at the risk of eviction, label the workload kai.scheduler/preemptibility: preemptible, or set that in its PodGroup.";
    static final String EVICTING_IS_NO_HELP = "Evicting other queues' jobs would not help.";
  }

  private final RefusalKind kind;
  private final String fact;
  private final String action;
  private final String aside;
  private final int placesInFact;

  WaitMessage(RefusalKind kind, String fact, String action) {
    this(kind, fact, action, "");
  }

  WaitMessage(RefusalKind kind, String fact, String action, String aside) {
    this.kind = kind;
    this.fact = fact;
    this.action = action;
    this.aside = aside;
    placesInFact = fact.split("%s", -1).length - 1;
  }

  public RefusalKind kind() {
    return kind;
  }

  /** Returns the text with these names and figures, in the order of their places. */
  public WaitText text(Object... values) {
    return new WaitText(fact.formatted(values), action.formatted(Arrays.copyOfRange(values, placesInFact, values.length)), aside);
  }

  /** Returns a refusal with the {@link #text}, and without an end and a clause. */
  public Refusal refusal(String subject, Object... values) {
    return Refusal.of(kind, subject, text(values));
  }
}
