package io.berth.services.internal.room;

import io.berth.framework.disruption.RoomRequest;

/**
 * The party that decides when the unused room of a reservation is given up. It also decides the order and the repetition of evictions, as
 * the table in {@link io.berth.framework.disruption.RoomService} specifies. A resize is a preemption or reclaim whose winner has its node.
 */
enum ManagedBy {
  /** The preemptor's cycles, as upstream: they make and clear the nomination, and all victims are evicted whatever becomes of the pod. */
  POD,
  /** The service, by its time limits. It keeps the nominations, and stops evicting once no winner waits. */
  SERVICE,
  /** The plugin that opened a plan. The service keeps the nominations, and neither a deleted winner nor time ends the request. */
  PLUGIN;

  /** Returns who manages a request that is passed to {@code RoomService.open}. */
  static ManagedBy of(RoomRequest request) {
    return request.cause().isPlan() ? PLUGIN : SERVICE;
  }
}
