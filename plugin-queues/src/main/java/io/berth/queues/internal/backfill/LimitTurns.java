package io.berth.queues.internal.backfill;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.reasons.TurnRefusals;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a {@link LimitTurn} to the jobs that {@link Turns} finds first in line. A job that has asked for nodes in vain gets no second one. */
final class LimitTurns {
  private final Turn.Parts parts;
  private final Supplier<DeviceRules> deviceRules;
  private final BackfillQueueView queues;
  private final WaitingOrder waiting;
  /** Oldest first. Copied on write, since beginning or ending a turn calls back. */
  private final List<LimitTurn> turns = new CopyOnWriteArrayList<>();
  private final Map<String, LimitTurn> byMemberUid = new HashMap<>();
  /** The time for which the pods of ended turns have asked for nodes, by UID. */
  private final Map<String, Duration> timeAsked = new HashMap<>();

  LimitTurns(Turn.Parts parts, WaitingOrder waiting) {
    this.deviceRules = parts.services().deviceRules;
    this.parts = parts;
    this.queues = parts.queues();
    this.waiting = waiting;
  }

  boolean isEmpty() {
    return turns.isEmpty();
  }

  boolean isFor(PodInfo pod) {
    return byMemberUid.containsKey(pod.uid());
  }

  /**
   * Begins the job's turn if its limit blocks it. Returns why it gets no nodes reserved for now, or {@code null} if it may.
   *
   * @param withNodes the ordinary turns
   * @param firstBlocked an earlier job that waits for an ordinary turn. It would never get one while later jobs keep its limit
   */
  @Nullable NoTurn insteadOfNodes(WaitingJob job, List<Turn> withNodes, @Nullable WaitingJob firstBlocked) {
    PodInfo head = job.head();
    LimitTurn own = byMemberUid.get(head.uid());
    if (own != null) {
      return own.stage() == LimitTurn.Stage.LATE ? null : untilNextStageOf(own, false).saying(own.notice());
    }
    if (queues.nodeProvisionTime().isZero() || !queues.isBlockedAtBound(head)
        || deviceRules.get().isJobSizedByNode(head)) {
      return null;
    }

    List<LimitTurn> rivals = turns.stream().filter(turn -> turn.competesWith(head)).toList();
    for (LimitTurn rival : rivals) {
      if (!waiting.displaces(head, rival.job().head())) {
        // A late job may be later in the same lane, and must be reached to get its nodes.
        return untilNextStageOf(rival, rival.stage() != LimitTurn.Stage.LATE);
      }
    }
    List<Turn> ahead = withNodes.stream().filter(turn -> !waiting.displaces(head, turn.placed().get(0))).toList();
    for (Turn rival : ahead) {
      if (rival.sharesBoundWith(head)) {
        return new NoTurn(Refusal.NOT_NEEDED, () -> !withNodes.contains(rival), true);
      }
    }

    boolean hasAskedInVain = timeAskedBy(job).compareTo(allowedTime()) >= 0;
    List<PodInfo> inTheWay = hasAskedInVain ? List.of() : LimitTurn.podsInTheWayOf(job, parts);
    if (inTheWay.isEmpty() || (awaitsOtherQueues(head, inTheWay) && !queues.leavesOthersTheirShares(head))) {
      return null;
    }
    if (firstBlocked != null && queues.competeForBound(firstBlocked.head(), head)) {
      List<Turn> present = List.copyOf(withNodes);
      return new NoTurn(Refusal.NOT_NEEDED, () -> !withNodes.containsAll(present) || waiting.jobOf(firstBlocked.head()) == null, true);
    }
    rivals.forEach(rival -> end(rival, rival.timeAsked(), job.name() + " goes before it"));
    LimitTurn turn = begin(job, inTheWay, ahead);
    return untilNextStageOf(turn, false).saying(turn.notice());
  }

  private Duration timeAskedBy(WaitingJob job) {
    return timeAsked.getOrDefault(job.head().uid(), Duration.ZERO);
  }

  private Duration allowedTime() {
    return queues.nodeProvisionTime().multipliedBy(2);
  }

  /** New nodes raise the shares of all queues, but not below the limit of a common parent. */
  private boolean awaitsOtherQueues(PodInfo head, List<PodInfo> inTheWay) {
    return inTheWay.stream().anyMatch(pod -> !queues.queueOf(pod).equals(queues.queueOf(head)));
  }

  private static NoTurn untilNextStageOf(LimitTurn turn, boolean forLane) {
    LimitTurn.Stage seen = turn.stage();
    return new NoTurn(Refusal.NOT_NEEDED, () -> turn.stage() != seen, forLane);
  }

  /** The new turn admits the jobs of the earlier ones, or two turns could keep a limit from each other. */
  private LimitTurn begin(WaitingJob job, List<PodInfo> inTheWay, List<Turn> ahead) {
    Set<String> earlierUids = Set.copyOf(byMemberUid.keySet());
    var turn = new LimitTurn(parts, job, timeAskedBy(job),
        pod -> (earlierUids.contains(pod.uid()) && isFor(pod)) || ahead.stream().anyMatch(each -> each.isFor(pod)));
    turns.add(turn);
    job.pods().forEach(pod -> byMemberUid.put(pod.uid(), turn));
    turn.begin(inTheWay);
    return turn;
  }

  /** Continues the turn that an earlier scheduler has told this pod of. Its times start again. */
  void takeOver(PodInfo told, List<Turn> withNodes) {
    WaitingJob job = queues.nodeProvisionTime().isZero() || isFor(told) ? null : waiting.jobOf(told);
    if (job != null && turns.stream().noneMatch(turn -> turn.competesWith(job.head()))) {
      begin(job, LimitTurn.podsInTheWayOf(job, parts), List.copyOf(withNodes));
    }
  }

  /** Moves each turn on, or ends it if its job cannot get the limit. */
  void review() {
    for (LimitTurn turn : turns) {
      WaitingJob job = waiting.jobOf(turn.job().head());
      if (job == null || !turn.isCurrent(job)) {
        end(turn, "the job has started or changed");
      } else if (!turn.advance(job)) {
        giveUp(turn, "the pods in its way have not left it the limit");
      }
    }
  }

  /**
   * Ends the turns whose nodes have not come in time.
   *
   * @param awaitsNodes whether some of a job's nodes have come, and it waits for the others to start
   */
  void expire(Predicate<PodInfo> awaitsNodes) {
    Instant now = parts.handle().timers().now();
    lateTurns(awaitsNodes).filter(turn -> !now.isBefore(turn.expiry())).forEach(turn -> giveUp(turn, "no node has come for it in time"));
  }

  private Stream<LimitTurn> lateTurns(Predicate<PodInfo> awaitsNodes) {
    return turns.stream().filter(turn -> turn.stage() == LimitTurn.Stage.LATE && !awaitsNodes.test(turn.job().head()));
  }

  private void giveUp(LimitTurn turn, String reason) {
    end(turn, reason);
    waiting.passOver(turn.job(), NoTurn.forAWhile().saying(TurnRefusals.lostTurn(reason)), Duration.ZERO);
  }

  /** Must be called after a review. It may have passed a late job over for nodes, which replaces the job's notice. */
  void showNotices(Predicate<PodInfo> awaitsNodes) {
    lateTurns(awaitsNodes).forEach(LimitTurn::showNotice);
  }

  /** Returns the next time at which a review is due without any event. */
  Instant nextCheck(Instant reviewedAt) {
    return turns.stream().map(LimitTurn::nextCheck).filter(reviewedAt::isBefore).min(Comparator.naturalOrder()).orElse(Instant.MAX);
  }

  /** Must be called before a job gets an ordinary turn, which keeps its limit too. */
  void handOver(WaitingJob job) {
    LimitTurn own = byMemberUid.get(job.head().uid());
    if (own != null) {
      end(own, "nodes are reserved for it now");
    }
  }

  /** A late job has had its turn, unless another job displaces it. */
  private void end(LimitTurn turn, String reason) {
    end(turn, turn.stage() == LimitTurn.Stage.LATE ? allowedTime() : turn.timeAsked(), reason);
  }

  private void end(LimitTurn turn, Duration asked, String reason) {
    turn.job().pods().stream().filter(pod -> LivePods.latest(parts.handle(), pod) != null).forEach(pod -> timeAsked.put(pod.uid(), asked));
    turns.remove(turn);
    turn.job().pods().forEach(pod -> byMemberUid.remove(pod.uid(), turn));
    turn.end(reason);
  }

  /** Must be called when a pod has left its node. */
  void left(PodInfo pod) {
    turns.forEach(turn -> turn.left(pod));
  }

  void podGone(PodInfo pod) {
    timeAsked.remove(pod.uid());
  }
}
