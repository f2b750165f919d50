package io.berth.queues.internal.reasons;

import io.berth.framework.disruption.JobHold;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitMessage;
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
    return (areServices ? WaitMessage.BEHIND_SERVERS : WaitMessage.BEHIND_OVERDUE_PODS).refusal("", nodes);
  }

  /** Returns the answer to the job whose turn it is. */
  public static Refusal ownTurn(JobHold hold) {
    TurnNotice notice = TurnNotice.of(hold);
    String subject = String.join(",", notice.nodes());
    return notice.start().map(time -> WaitMessage.TURN_WITH_START.refusal(subject, time).endingAt(time))
        .orElseGet(() -> WaitMessage.TURN.refusal(subject, Figures.nodes(notice.nodes(), NAMED_NODES)))
        .withClause(new TurnNotice(notice.nodes(), Optional.empty()).toString());
  }

  /** Returns the answer to the job whose turn it is, if it lacks only amounts of these resources. */
  public static Refusal ownTurnForAmounts(List<String> resources) {
    return WaitMessage.TURN_FOR_AMOUNT.refusal(String.join(",", resources), String.join(" and ", resources))
        .withClause(TurnNotice.AMOUNT_HELD);
  }

  /** Returns the answer to a job that has reserved its queue's limit, and waits for it. */
  public static Refusal awaitsLimit(String queue) {
    return WaitMessage.LIMIT_RESERVED.refusal("limit", queue).withClause(TurnNotice.LIMIT_HELD);
  }

  /** Returns the answer to such a job once it asks for nodes. */
  public static Refusal asksForNodes(String queue, Instant until) {
    return WaitMessage.LIMIT_RESERVED_FOR_NODES.refusal("nodeProvisionTime", queue, Figures.time(until)).endingAt(until)
        .withClause(TurnNotice.LIMIT_HELD);
  }

  /** Returns another answer to such a job, with the clause by which a new leader recognises its turn. */
  public static Refusal withHeldLimit(Refusal answer) {
    return answer.isNeeded() ? answer.withClause(TurnNotice.LIMIT_HELD) : answer;
  }

  /** Returns the answer to a gang that keeps new nodes until these others have started. */
  public static Refusal awaitsStartingNodes(List<String> starting, Instant expiry) {
    return starting.isEmpty() ? Refusal.NOT_NEEDED
        : WaitMessage.NEW_NODES.refusal("newNodeHold", Figures.nodes(starting, NAMED_NODES), Figures.time(expiry)).endingAt(expiry);
  }

  /** Returns the answer to a job that has lost its turn, and still waits. */
  public static Refusal lostTurn(String reason) {
    return WaitMessage.TURN_LOST.refusal("", reason);
  }
}
