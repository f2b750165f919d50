package io.berth.framework.disruption;

import io.berth.framework.model.PodInfo;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A listener for requests for room. Called on the scheduler's thread, also inside scheduling cycles; an exception is logged. Only the
 * listener that was passed to {@link RoomService#open} may change its reservation.
 */
public interface RoomListener {
  /** Called when the room is held, before any victim is evicted. */
  default void opened(Reservation reservation) {}

  /** Called when the room for one pod begins to be held: after {@link #opened}, and after a hand-over. */
  default void held(Reservation reservation, RoomRequest.Placement placement) {}

  /** Called before a victim is evicted, and before each retry. Abandoning the reservation here spares the victim. */
  default void evicting(Reservation reservation, RoomRequest.Victim victim) {}

  /** Called when the cluster has accepted a victim's eviction, or when a victim that was not bound yet is back in the queue. */
  default void evicted(Reservation reservation, RoomRequest.Victim victim) {}

  /**
   * Called when a pod is evicted that no request names: the member of a gang that has stayed broken, or a victim of
   * {@link PreemptionExecutor#evict}. No victim rule is asked for these, and no room is held.
   *
   * @param preemptor {@code null} for the member of a broken gang, or a pod that cannot start
   * @param message the text of the pod's event
   */
  default void evictedWithoutRequest(PodInfo victim, @Nullable PodInfo preemptor, String message) {}

  /**
   * Called when a victim stays after all.
   *
   * @param failed whether its eviction was refused or showed no effect; otherwise it was called off
   */
  default void spared(Reservation reservation, RoomRequest.Victim victim, boolean failed) {}

  /**
   * Called when the room for one pod is no longer held.
   *
   * @param bound whether the pod is bound, to whichever node
   */
  default void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {}

  /** Called once, when the state has become {@code BOUND} or {@code ABANDONED}. */
  default void ended(Reservation reservation) {}

  /** Called for a request that is {@linkplain EvictionLimits#reportOnly only reported}. An equal request is not reported again. */
  default void reported(RoomRequest request) {}

  /**
   * Called when reclaims and plans stop evicting a workload's pods.
   *
   * @param workload the pods' controller as {@code Kind/namespace/name}, or {@code Pod/namespace/name} for a standalone pod
   */
  default void brakeApplied(String workload, Instant until) {}

  /** Called when a workload's pods may be evicted again. */
  default void brakeReleased(String workload) {}

  /** Called when room begins to be kept for a job without evictions, and whenever that room is chosen anew. */
  default void holdChosen(JobHold hold) {}

  /** Called when no room is kept for the job any more, with the reason in words. */
  default void holdEnded(JobHold hold, String reason) {}
}
