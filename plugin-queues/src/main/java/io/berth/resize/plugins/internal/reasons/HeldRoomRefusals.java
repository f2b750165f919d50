package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.JobRoom;
import io.berth.framework.disruption.internal.RoomHold;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.model.PodInfo;
import java.time.Instant;

/** The sentences about held room: the job's own, and that of other jobs. */
final class HeldRoomRefusals {
  static final Refusal FOR_PLAN = Refusal.of(RefusalKind.ROOM_HELD, "plan",
      "The free room is held for a placement plan that is moving pods; the job is tried again when the plan ends.");

  private static final String STRANGER = "a job in another namespace";

  private HeldRoomRefusals() {}

  static Refusal comingFree(RoomRequest request) {
    EvictionCause cause = request.cause();
    String remedy = cause.isPlan() ? "plan" : cause.isPreemption() ? "preemption" : "reclaim";
    return Refusal.of(RefusalKind.ROOM_COMING_FREE, remedy,
        "The job has won room" + (request.victims().isEmpty() ? "" : " by a " + remedy)
            + ", and gets it when the pods that are leaving have ended.");
  }

  /** Returns the refusal of a pod that the hold keeps out. */
  static Refusal of(RoomHold hold, PodInfo pod) {
    PodInfo first = hold.arriving().get(0).pod();
    if (!(hold instanceof JobRoom job)) {
      return forWinner(first, pod);
    }
    boolean isNamed = first.namespace().equals(pod.namespace());
    if (hold.kind() == RoomHold.Kind.LOST_MEMBERS) {
      return held(job.view().job(), (isNamed ? job.view().job() : "the missing pods of " + STRANGER)
          + ", until that job has its pods or the hold expires; that usually takes a few minutes at most.");
    }
    Instant expiry = job.awaitsNodesUntil();
    if (expiry != null) {
      return held(job.view().job(), (isNamed ? job.view().job() : STRANGER) + ", whose other nodes are starting, until "
          + Figures.time(expiry) + " at the latest; wait for other room.").endingAt(expiry);
    }
    Instant start = job.view().start();
    String rest = start == null
        ? "; its start is not known, so even a job with a deadline cannot use the room meanwhile."
        : ", until " + Figures.time(start) + "; with an activeDeadlineSeconds that ends before then, this job could start now.";
    return held(job.view().job(), (isNamed ? job.view().job() : STRANGER) + ", whose turn it is" + rest).endingAt(start);
  }

  static Refusal forWinner(PodInfo winner, PodInfo pod) {
    String name = "pod " + winner.key();
    return held(name, (winner.namespace().equals(pod.namespace()) ? name : STRANGER)
        + ", which is nominated to the node and waits for its victims to end; wait for other room.");
  }

  private static Refusal held(String subject, String forWhom) {
    return Refusal.of(RefusalKind.ROOM_HELD, subject, "The free room is held for " + forWhom);
  }
}
