package io.berth.resize.plugins.internal.backfill;

import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.internal.reasons.TurnRefusals;
import io.berth.resize.plugins.internal.search.WaitingJob;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives a {@link LimitTurn} to the jobs that {@link Turns} finds first in line. A job that has asked for nodes in vain gets no second one. */
final class LimitTurns {
  private final Turn.Parts parts;
  private final BackfillQueueView queues;
  private final WaitingOrder waiting;
  /** Oldest first. Copied on write, since beginning or ending a turn calls back. */
  private final List<LimitTurn> turns = new CopyOnWriteArrayList<>();
  private final Map<String, LimitTurn> byMemberUid = new HashMap<>();
  private final Set<String> askedInVain = new HashSet<>();

  LimitTurns(Turn.Parts parts, WaitingOrder waiting) {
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
   */
  @Nullable NoTurn insteadOfNodes(WaitingJob job, List<Turn> withNodes) {
    LimitTurn own = byMemberUid.get(job.head().uid());
    if (own != null) {
      return own.stage() == LimitTurn.Stage.LATE ? null : untilNextStageOf(own, false).saying(own.notice());
    }
    if (queues.nodeProvisionTime().isZero() || !queues.isHeldAtBound(job.head())) {
      return null;
    }
    int priority = queues.priority(job.head());
    List<LimitTurn> rivals = turns.stream().filter(turn -> turn.competesWith(job.head())).toList();
    for (LimitTurn rival : rivals) {
      if (queues.priority(rival.job().head()) >= priority) {
        return untilNextStageOf(rival, true);
      }
    }
    for (Turn rival : withNodes) {
      if (rival.sharesBoundWith(job.head()) && queues.priority(rival.placed().get(0)) >= priority) {
        return new NoTurn(Refusal.NOT_NEEDED, () -> !withNodes.contains(rival), true);
      }
    }
    List<PodInfo> inTheWay = askedInVain.contains(job.head().uid()) ? List.of() : podsInTheWayOf(job);
    if (inTheWay.isEmpty()) {
      return null;
    }
    rivals.forEach(rival -> end(rival, job.name() + " has a higher priority"));
    LimitTurn turn = begin(job, inTheWay);
    return untilNextStageOf(turn, false).saying(turn.notice());
  }

  private static NoTurn untilNextStageOf(LimitTurn turn, boolean forLane) {
    LimitTurn.Stage seen = turn.stage();
    return new NoTurn(Refusal.NOT_NEEDED, () -> turn.stage() != seen, forLane);
  }

  private List<PodInfo> podsInTheWayOf(WaitingJob job) {
    return new SoonestRoom(parts.handle(), parts.ends(), queues, job, List.of()).awaitedForBounds();
  }

  private LimitTurn begin(WaitingJob job, List<PodInfo> inTheWay) {
    List<LimitTurn> earlier = List.copyOf(turns);
    var turn = new LimitTurn(parts, job, inTheWay, pod -> isFor(pod) && earlier.contains(byMemberUid.get(pod.uid())));
    turns.add(turn);
    job.pods().forEach(pod -> byMemberUid.put(pod.uid(), turn));
    turn.begin();
    return turn;
  }

  /** Continues the turn that an earlier scheduler has told this pod of. Its times start again. */
  void takeOver(PodInfo told) {
    WaitingJob job = queues.nodeProvisionTime().isZero() || isFor(told) ? null : waiting.jobOf(told);
    if (job != null && turns.stream().noneMatch(turn -> turn.competesWith(job.head()))) {
      begin(job, podsInTheWayOf(job));
    }
  }

  /**
   * Moves each turn on, or ends it.
   *
   * @param awaitsNodes whether some of a job's nodes have come, and it waits for the others to start
   */
  void review(Predicate<PodInfo> awaitsNodes) {
    Instant now = parts.handle().timers().now();
    for (LimitTurn turn : turns) {
      WaitingJob job = waiting.jobOf(turn.job().head());
      if (job == null || !turn.isCurrent(job)) {
        end(turn, "the job has started or changed");
      } else if (!turn.advance(job)) {
        end(turn, "the pods in its way have not left it the limit");
      } else if (turn.stage() == LimitTurn.Stage.LATE && !now.isBefore(turn.endOfStage()) && !awaitsNodes.test(job.head())) {
        job.pods().forEach(pod -> askedInVain.add(pod.uid()));
        end(turn, "no node has come");
        waiting.passOver(job, NoTurn.forAWhile().saying(TurnRefusals.lostTurn("no node has come for it in time")), Duration.ZERO);
      }
    }
  }

  /** Must be called after a review. It may have passed a late job over for nodes, which replaces the job's notice. */
  void showNotices() {
    turns.stream().filter(turn -> turn.stage() == LimitTurn.Stage.LATE).forEach(LimitTurn::showNotice);
  }

  /** Returns the next time at which a review is due without any event. */
  Instant nextCheck(Instant reviewedAt) {
    return turns.stream().map(LimitTurn::endOfStage).filter(reviewedAt::isBefore).min(Comparator.naturalOrder()).orElse(Instant.MAX);
  }

  /** Must be called before a job gets an ordinary turn, which keeps its limit too. */
  void handOver(WaitingJob job) {
    LimitTurn own = byMemberUid.get(job.head().uid());
    if (own != null) {
      job.pods().forEach(pod -> askedInVain.add(pod.uid()));
      end(own, "nodes are reserved for it now");
    }
  }

  private void end(LimitTurn turn, String reason) {
    turns.remove(turn);
    turn.job().pods().forEach(pod -> byMemberUid.remove(pod.uid(), turn));
    turn.end(reason);
  }

  /** Must be called when a pod has left its node. */
  void left(PodInfo pod) {
    turns.forEach(turn -> turn.left(pod));
  }

  void podGone(PodInfo pod) {
    askedInVain.remove(pod.uid());
  }
}
