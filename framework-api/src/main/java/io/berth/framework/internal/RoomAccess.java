package io.berth.framework.internal;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What {@code PreemptionExecutor} and {@code DisruptionBudgets} need of the room service, beyond its public methods. */
public interface RoomAccess extends RoomService {
  /** Returns the service of the handle's scheduler. Only Berth implements {@link RoomService}. */
  static RoomAccess of(Handle handle) {
    return (RoomAccess) handle.room();
  }

  /** Adds a callback for a pod that becomes a victim or ceases to be one. */
  void onVictimChange(Consumer<PodInfo> callback);

  /** Returns whether this plugin's PreEnqueue must block a preemptor, because its victims are being removed. */
  boolean blocksPreemptor(PodInfo pod, String plugin, boolean inTrial);

  /** Returns whether a preemption for the pod is in progress. If so, the pod is woken when that preemption ends. */
  boolean turnAway(PodInfo pod);

  /** Opens a preemption inside its pod's cycle. The cycle's result makes the nomination. */
  Status preempt(Handle handle, CycleState state, RoomRequest request);

  /**
   * Evicts one victim without a reservation; see {@link PreemptionExecutor#evict}.
   *
   * @param preemptor {@code null} if the eviction makes room for no pod
   */
  CompletionStage<Optional<Duration>> evict(Handle handle, String plugin, PodInfo victim, @Nullable PodInfo preemptor, String message);
}
