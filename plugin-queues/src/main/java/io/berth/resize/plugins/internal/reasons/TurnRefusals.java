package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.disruption.JobHold;
import io.berth.framework.internal.LongRunning;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The answers of backfill. */
public final class TurnRefusals {
  private static final int NAMED_NODES = 3;

  private TurnRefusals() {}

  /** Returns the answer to a job that needs the room of these pods, whose end is not expected. Without any, the cause is another one. */
  public static Refusal passedOver(List<PodInfo> inTheWay) {
    if (inTheWay.isEmpty()) {
      return Refusal.NOT_NEEDED;
    }
    String nodes = Figures.nodes(inTheWay.stream().map(PodInfo::nodeName).distinct().sorted().toList(), NAMED_NODES);
    boolean areServices =
        inTheWay.stream().anyMatch(pod -> !pod.terminating() && (LongRunning.restartsAlways(pod) || LongRunning.isSession(pod)));
    String pods = areServices
        ? "pods that do not end, such as notebooks or servers; stop those on " + nodes
        : "pods that have not ended in time; wait for those on " + nodes;
    return Refusal.of(RefusalKind.PASSED_OVER, "", "The job is passed over, because it needs the room of " + pods + ", or request less.");
  }

  /** Returns the answer to the job whose turn it is. */
  public static Refusal ownTurn(JobHold hold) {
    TurnNotice notice = TurnNotice.of(hold);
    String start = notice.start().map(time -> "it can start by " + time + ", when the pods in its way have reached their deadlines.")
        .orElse("it starts when the pods in its way have ended, at a time that is not known.");
    return new Refusal(RefusalKind.OWN_TURN, String.join(",", notice.nodes()), notice.start().orElse(null),
        "It is the job's turn, and " + start, new TurnNotice(notice.nodes(), Optional.empty()).toString());
  }

  /** Returns the answer to a gang that keeps new nodes until these others have started. */
  public static Refusal awaitsStartingNodes(List<String> starting, Instant expiry) {
    return starting.isEmpty() ? Refusal.NOT_NEEDED : Refusal.of(RefusalKind.ROOM_COMING_FREE, "newNodeHold",
        "The gang waits for " + Figures.nodes(starting, NAMED_NODES) + " to start; its other nodes are kept for it until "
            + Figures.time(expiry) + ".")
        .endingAt(expiry);
  }

  /** Returns the answer to a job that has lost its turn, and still waits. */
  public static Refusal lostTurn(String reason) {
    return Refusal.of(RefusalKind.PASSED_OVER, "", "The job has lost its turn, because " + reason + "; it is considered again later.");
  }
}
