package io.berth.services.internal.room;

import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** An entry of the {@link HeldRoom}: room for pods that have no node yet. Compared by identity. */
public sealed interface RoomHold permits OpenReservation.Slot, JobRoom {
  /** The ranks of holds, declared in their order of precedence. That of a {@link JobRoom} follows from its {@link JobRoom.Reason}. */
  enum Rank {
    /** For one winner of a preemption, reclaim or plan. */
    REQUEST,
    /** For the missing pods of a workload that runs, or that has already evicted for them. */
    MISSING_PODS,
    /** For a waiting job, as the room comes free. */
    WAITING_JOB
  }

  Rank rank();

  /** Returns the name of the plugin that has chosen the room. */
  String plugin();

  /** Returns the pods that the room is for, with their nodes. */
  List<RoomRequest.Placement> arriving();

  /** Returns words such as {@code reserved for a reclaim} or {@code held for gang team/train}. */
  String purpose();

  /** Has a pod that the hold keeps out retried when the hold changes or ends. */
  void retryLater(PodInfo pod);

  /** Returns whether a single pod has made the hold by a preemption in its own cycle. */
  default boolean isOfSinglePreemptor() {
    return false;
  }
}
