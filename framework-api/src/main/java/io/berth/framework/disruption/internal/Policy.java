package io.berth.framework.disruption.internal;

import io.berth.framework.disruption.RoomRequest;

/**
 * The behaviour of one reservation, chosen when it opens. The table in {@link io.berth.framework.disruption.RoomService} specifies the
 * constants. A resize is a preemption or reclaim whose winner has its node already.
 *
 * @param limited whether the {@link io.berth.framework.disruption.EvictionLimits} and the {@link Brake} apply
 */
record Policy(Owner owner, Pace pace, Retries retries, Reach reach, boolean limited) {
  static final Policy PREEMPTION = new Policy(Owner.POD, Pace.LAST_ONE_LAST, Retries.NONE, Reach.UP_TO_PRIORITY, false);
  static final Policy OPENED_PREEMPTION = new Policy(Owner.SERVICE, Pace.TOGETHER, Retries.FIVE_ATTEMPTS, Reach.UP_TO_PRIORITY, false);
  static final Policy RECLAIM = new Policy(Owner.SERVICE, Pace.TOGETHER, Retries.FIVE_ATTEMPTS, Reach.ALL_PRIORITIES, true);
  static final Policy PLAN = new Policy(Owner.PLUGIN, Pace.ONE_BY_ONE, Retries.WHILE_THROTTLED, Reach.ALL_PRIORITIES, true);

  /** The party that decides when unused room is given up. */
  enum Owner {
    /** The preemptor's cycles, as upstream: they make and clear the nomination, and all victims are evicted whatever becomes of the pod. */
    POD,
    /** The service, by its time limits. It keeps the nominations, and stops evicting once no winner waits. */
    SERVICE,
    /** The plugin that opened the request. The service keeps the nominations, and neither a deleted winner nor time ends the request. */
    PLUGIN
  }

  /** The order of evictions. The members of a group that leaves whole count as one victim. */
  enum Pace {
    TOGETHER,
    LAST_ONE_LAST,
    ONE_BY_ONE
  }

  /** The repetition of a refused eviction. One that completes a group always has five attempts. */
  enum Retries {
    NONE,
    FIVE_ATTEMPTS,
    WHILE_THROTTLED
  }

  /** The pods that the room is held against; {@link HeldRoom} has the exceptions. */
  enum Reach {
    /** On the node, up to the highest priority among the winner and the victims. */
    UP_TO_PRIORITY,
    /** On the node and in its topology domains, whatever the priority. */
    ALL_PRIORITIES
  }

  /** Returns the policy of a request that is passed to {@code RoomService.open}. */
  static Policy of(RoomRequest request) {
    return switch (request.cause()) {
      case PREEMPTION, RESIZE -> OPENED_PREEMPTION;
      case RECLAIM -> RECLAIM;
      case PLAN_MOVE, PLAN_EVICTION -> PLAN;
    };
  }

  boolean isOwnedBy(Owner party) {
    return owner == party;
  }
}
