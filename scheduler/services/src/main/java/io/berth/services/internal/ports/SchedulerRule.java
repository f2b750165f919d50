package io.berth.services.internal.ports;

/** The {@link SchedulingRules} that apply to all profiles, since these share one scheduling queue and one room service. */
public enum SchedulerRule {
  /** Pods of equal priority are ordered by age. Otherwise the room that no hold covers would go to the pods that fail fastest. */
  ORDERS_BY_AGE,
  /** The replacement of an evicted pod {@linkplain PodAges inherits its age}. */
  INHERITS_AGES,
  /** In a long queue, a pod that the end of other pods has woken has a cycle only if it could use their nodes. */
  SKIPS_NEEDLESS_CYCLES,
  /** A request or a turn may spend its whole allowance for waiting on one node that is away, as a job does that has yet to evict. */
  SPENDS_ALLOWANCE_ON_ONE_NODE,
  /** A gang that loses a member while it waits for victims asks again, for all its missing members together. */
  GANGS_ASK_AGAIN_AFTER_LOSS,
  /** The queues' searches and waits avoid lost work. */
  SAVES_WORK
}
