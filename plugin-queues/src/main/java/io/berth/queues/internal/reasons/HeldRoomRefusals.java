package io.berth.queues.internal.reasons;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomHold;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitMessage;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sentences about held room: the job's own, and that of other jobs. */
public final class HeldRoomRefusals {
  static final Refusal FOR_PLAN = WaitMessage.HELD_FOR_PLAN.refusal("plan");

  private static final String STRANGER = "a job in another namespace";
  private static final int NAMED_NODES = 3;

  private HeldRoomRefusals() {}

  static Refusal comingFree(RoomRequest request) {
    EvictionCause cause = request.cause();
    String remedy = cause.isPlan() ? "plan" : cause.isPreemption() ? "preemption" : "reclaim";
    List<String> nodes =
        request.placements().stream().map(RoomRequest.Placement::node).filter(node -> !node.isEmpty()).distinct().sorted().toList();
    return WaitMessage.ROOM_WON.refusal(remedy, (request.victims().isEmpty() ? "" : " by a " + remedy) + on(nodes));
  }

  /** Returns the refusal of a replica whose predecessor is still on this node, which may be empty. */
  public static Refusal awaitsPredecessor(String node) {
    return WaitMessage.PREDECESSOR.refusal("replica", on(node.isEmpty() ? List.of() : List.of(node)));
  }

  /** Returns the sentence for a replica whose predecessor's room this pod has grown into. */
  static String takenByResize(PodInfo grown, PodInfo replica) {
    String name = grown.namespace().equals(replica.namespace()) ? "pod " + grown.key() : "a pod in another namespace";
    return "The resize of " + name + " takes the room of the previous replica" + on(List.of(grown.nodeName())) + ".";
  }

  private static String on(List<String> nodes) {
    return nodes.isEmpty() ? "" : " on " + Figures.nodes(nodes, NAMED_NODES);
  }

  /** Returns the refusal of a pod that the hold keeps out. */
  static Refusal of(RoomHold hold, PodInfo pod) {
    PodInfo first = hold.arriving().get(0).pod();
    if (!(hold instanceof JobRoom job)) {
      return forWinner(first, pod);
    }
    boolean isNamed = first.namespace().equals(pod.namespace());
    String subject = job.view().job();
    String name = isNamed ? subject : STRANGER;
    return switch (job.reason()) {
      case TURN, TURN_AT_LIMIT -> forTurn(subject, name, job.view().start());
      case STARTING_NODES -> forStartingNodes(subject, name, job.awaitsNodesUntil());
      case LOST_MEMBERS, LOST_JOB, REPLICAS, LATER_PODS, KEPT_PLACES ->
          WaitMessage.HELD_FOR_REPLACEMENT.refusal(subject, isNamed ? subject : "the missing pods of " + STRANGER);
    };
  }

  private static Refusal forTurn(String subject, String name, @Nullable Instant start) {
    return start == null
        ? WaitMessage.HELD_FOR_TURN.refusal(subject, name)
        : WaitMessage.HELD_FOR_TURN_WITH_START.refusal(subject, name, Figures.time(start)).endingAt(start);
  }

  private static Refusal forStartingNodes(String subject, String name, Instant expiry) {
    return WaitMessage.HELD_FOR_NEW_NODES.refusal(subject, name, Figures.time(expiry)).endingAt(expiry);
  }

  static Refusal forWinner(PodInfo winner, PodInfo pod) {
    String name = "pod " + winner.key();
    return WaitMessage.HELD_FOR_PREEMPTOR.refusal(name, winner.namespace().equals(pod.namespace()) ? name : STRANGER);
  }
}
