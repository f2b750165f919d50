package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.internal.LeavingPods;
import io.berth.framework.disruption.internal.ShortcutCheck;
import io.berth.framework.internal.Followers;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.plugins.internal.limits.CheaperVictims;
import io.berth.resize.plugins.internal.reasons.PreemptionRefusals;
import io.berth.resize.plugins.internal.reasons.ReclaimRefusals;
import io.berth.resize.plugins.internal.search.Choice;
import io.berth.resize.plugins.internal.search.PodShape;
import io.berth.resize.plugins.internal.search.StepBudget;
import io.berth.resize.queues.QueueAmounts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One pass over the waiting pods in queue order, right after a division. Each reclaim counts for the pods after it. */
final class ReclaimRound {
  private static final long STEPS_TO_OPEN_FOR_A_POD = 30;

  private final SharedFairShare shared;
  private final Handle handle;
  private final BiConsumer<PodInfo, Refusal> refusals;
  private final StartingJobs starting;
  private final StepBudget steps;
  /** By profile, since its plugins define the groups of victims. */
  private final Map<String, Givers> givers = new HashMap<>();
  /** The single pods that have found nothing since the round's last reclaim. */
  private final Map<Shape, RefusedAttempt> refusedShapes = new HashMap<>();
  private int reclaims;

  /** A value that is equal for pods whose attempts have the same outcome. */
  private record Shape(QueueShare queue, boolean preemptible, int priority, QueueAmounts demand, String nominatedNode, boolean held,
      boolean triedToPreempt, Object spec) {}

  private record RefusedAttempt(ReclaimAttempt attempt, ReclaimAttempt.Refused outcome) {}

  enum Mode {
    RECLAIM,
    /** Refuses pods as usual, but ends instead of making the first reclaim. */
    UP_TO_FIRST_RECLAIM
  }

  enum End {
    /** All pods have had their turn. */
    COMPLETE,
    /** The work of a round is used up. */
    EXHAUSTED,
    AT_RECLAIM
  }

  /** A leaf's pods, ranked when the round had made a number of reclaims. */
  private record Turn(Deque<Asker> askers, List<QueueRank> ranks, int reclaims) {}

  ReclaimRound(SharedFairShare shared, Handle handle, StepBudget steps, BiConsumer<PodInfo, Refusal> refusals) {
    this.shared = shared;
    this.handle = handle;
    this.refusals = refusals;
    this.starting = new StartingJobs(shared.queues, handle);
    this.steps = steps;
  }

  /** Serves the pods, each leaf's in the given order. */
  End run(List<Asker> askers, Mode mode) {
    var turns = new PriorityQueue<Turn>((a, b) -> Shares.comparePaths(a.ranks, b.ranks));
    Map<QueueShare, Deque<Asker>> byLeaf = new LinkedHashMap<>();
    askers.forEach(asker -> byLeaf.computeIfAbsent(asker.queue(), leaf -> new ArrayDeque<>()).add(asker));
    byLeaf.values().forEach(pods -> turns.add(turn(pods)));
    while (!turns.isEmpty() && !steps.isSpent()) {
      Turn turn = turns.remove();
      if (turn.reclaims == reclaims) {
        Handle profile = turn.askers.element().handle();
        ReclaimAttempt.Found found = searchForNext(turn.askers);
        if (found != null && mode == Mode.UP_TO_FIRST_RECLAIM) {
          return End.AT_RECLAIM;
        } else if (found != null) {
          open(found, profile);
        }
      }
      if (!turn.askers.isEmpty()) {
        turns.add(turn(turn.askers));
      }
    }
    return turns.isEmpty() ? End.COMPLETE : End.EXHAUSTED;
  }

  /** Returns the first pod that would, by the horizon, reclaim from a job which a trial has just started. Opens no request. */
  Optional<PodInfo> firstToTake(List<PodInfo> winners, Deque<Asker> askers, Instant horizon) {
    Set<String> started = winners.stream().map(PodInfo::uid).collect(Collectors.toSet());
    QueueShare queue = shared.shares.byName().get(shared.queues.job(winners.get(0)).membership().queue());
    askers.stream().map(this::giversFor).distinct().forEach(each -> each.inventory.addJob(new VictimGroup("", winners, winners.size(), 0)));
    while (queue != null && !askers.isEmpty() && !steps.isSpent()) {
      AskingJob job = AskingJob.takeFirst(askers, shared.queues, handle.podGroups());
      ReclaimAttempt attempt = newAttempt(job).lookingAheadTo(horizon);
      boolean mayTake = !job.first().queue().equals(queue)
          && !attempt.entitlement(Entitlement.Scope.NONE).check().isGuaranteed(queue, ShareAmounts.ZERO);
      if (mayTake && outcomeOf(attempt, job) instanceof ReclaimAttempt.Found found
          && found.choice().victims().stream().map(PodInfo::uid).anyMatch(started::contains)) {
        return Optional.of(job.members().get(0).pod());
      }
    }
    return Optional.empty();
  }

  /** Checks the jobs that rounds pass over. */
  void checkAllAreRefused(Deque<Asker> askers) {
    while (!askers.isEmpty()) {
      AskingJob job = AskingJob.takeFirst(askers, shared.queues, handle.podGroups());
      if (newAttempt(job).searchAllOffers() instanceof ReclaimAttempt.Found) {
        ShortcutCheck.of(handle).fail("the refusal of pod " + job.first().pod().key() + " stands, but it can reclaim");
      }
    }
  }

  private Turn turn(Deque<Asker> askers) {
    steps.spend(2);
    Asker next = askers.element();
    return new Turn(askers, shared.shares.rankPath(next.queue(), ShareAmounts.of(next.demand(shared.queues, ""))), reclaims);
  }

  /** Takes the first job from the list, and returns its choice, or refuses it. */
  private ReclaimAttempt.@Nullable Found searchForNext(Deque<Asker> askers) {
    AskingJob job = AskingJob.takeFirst(askers, shared.queues, handle.podGroups());
    steps.spend(job.isSingle() ? 0 : askers.size() / 50);
    Asker first = job.members().get(0);
    ReclaimAttempt attempt = newAttempt(job);
    ReclaimAttempt.Outcome outcome = outcomeOf(attempt, job);
    if (outcome instanceof ReclaimAttempt.Found && starting.chargeThoseThatFit(first.queue(), askers, steps.forNextJob())) {
      outcome = outcomeOf(attempt, job);
    }
    if (outcome instanceof ReclaimAttempt.Refused refused) {
      starting.passed(job);
      refuse(job, refused);
      return null;
    }
    var found = (ReclaimAttempt.Found) outcome;
    if (first.isResize() && endsBeforeItsVictims(first.pod(), found.choice())) {
      refusals.accept(first.pod(), ReclaimRefusals.ENDS_FIRST);
      return null;
    }
    return found.metProtection() && awaitsCheaperVictims(attempt, job, found.choice()) ? null : found;
  }

  /** Equal pods share a refusal, unless it is one that each of them must get for itself before it may ask. */
  private ReclaimAttempt.Outcome outcomeOf(ReclaimAttempt attempt, AskingJob job) {
    Shape shape = job.isSingle() && attempt.mayBeShared() ? shapeOf(job.first()) : null;
    RefusedAttempt known = refusedShapes.get(shape);
    if (known != null) {
      ShortcutCheck.of(handle).expectSame("that an equal pod's reclaim is refused", true,
          () -> attempt.searchAllOffers() instanceof ReclaimAttempt.Refused);
      known.attempt.retryAtEventsOfRefusers(job);
      return known.outcome;
    }
    ReclaimAttempt.Outcome outcome = attempt.run();
    if (!(outcome instanceof ReclaimAttempt.Refused refused)) {
      refusedShapes.clear();
    } else if (shape != null) {
      refusedShapes.put(shape, new RefusedAttempt(attempt, refused));
    }
    return outcome;
  }

  private ReclaimAttempt newAttempt(AskingJob job) {
    return new ReclaimAttempt(shared, giversFor(job.first()), starting, job, ReclaimAttempt.Lifted.NOTHING, steps.forNextJob());
  }

  private Givers giversFor(Asker asker) {
    return givers.computeIfAbsent(asker.handle().profileName(), unused -> Givers.seenBy(asker.handle(), shared, steps));
  }

  /** A follower that is no gang's member has the shape of its leader. */
  private Shape shapeOf(Asker asker) {
    PodInfo pod = asker.pod();
    PodInfo leader = handle.podGroups().of(pod) == null ? Followers.of(handle).leaderOf(pod) : null;
    return new Shape(asker.queue(), asker.preemptible(), shared.queues.priority(pod), asker.demand(shared.queues, ""),
        pod.nominatedNodeName(), asker.heldByOwnQueue(), shared.backlog.hasTriedToPreempt(pod),
        asker.isResize() ? pod.uid() : PodShape.of(requireNonNullElse(leader, pod).pod()));
  }

  /** The deadline of a pod that grows is running already, so the pod may be gone when it has its room. */
  private boolean endsBeforeItsVictims(PodInfo pod, Choice choice) {
    Long deadline = pod.pod().getSpec().getActiveDeadlineSeconds();
    Instant start = pod.startTime();
    return deadline != null && start != null && choice.victims().stream()
        .anyMatch(victim -> Duration.between(start, LeavingPods.dueAt(victim, handle.timers().now())).toSeconds() >= deadline);
  }

  /** Refuses and charges a job that waits for {@link CheaperVictims}, and returns whether it does. */
  private boolean awaitsCheaperVictims(ReclaimAttempt attempt, AskingJob job, Choice choice) {
    Refusal wait = CheaperVictims.of(job.members().get(0).pod(), shared.queues, handle)
        .map(rule -> rule.insteadOf(choice, horizon -> attempt.lookingAheadTo(horizon).run() instanceof ReclaimAttempt.Found later
            ? Optional.of(later.choice()) : Optional.empty()))
        .orElse(null);
    if (wait != null) {
      starting.charge(job);
      shared.ticker.requestAt(requireNonNull(wait.until()));
      job.members().forEach(member -> refusals.accept(member.pod(), wait));
      job.members().forEach(shared.owners::add);
    }
    return wait != null;
  }

  /**
   * A job that may ask, but has found no victims, is a waiting owner. A known time at which it can reclaim together with a preemption says
   * more than the refusal of a reclaim alone, and so does a search that has given up.
   */
  private void refuse(AskingJob job, ReclaimAttempt.Refused refused) {
    Asker first = job.members().get(0);
    Refusal mixed = refused.withPreemption();
    Refusal refusal = mixed.kind().isTimed() || mixed.subject().equals(PreemptionRefusals.GAVE_UP.subject()) ? mixed : refused.alone();
    Refusal ofJob = job.isSingle() ? refusal : ReclaimRefusals.ofGroup(refusal, shared.queues.accounting().minMember(first.counted()) > 1);
    job.members().forEach(member -> refusals.accept(member.pod(), ofJob));
    if (refused.lacksVictims() || ((refused.alone().isNeeded() || first.heldByOwnQueue()) && first.hasLowerPriorities(shared.queues))) {
      job.members().forEach(shared.owners::add);
    }
  }

  private void open(ReclaimAttempt.Found found, Handle profile) {
    List<PodInfo> victims = found.choice().victims();
    steps.spend(STEPS_TO_OPEN_FOR_A_POD * (victims.size() + found.reclaims().size()));
    DisruptionBudgets.Account account = shared.budgets.open(shared.budgetPurpose());
    Set<String> overBudget = victims.stream().filter(pod -> account.take(pod) != null).map(PodInfo::uid).collect(Collectors.toSet());
    Refusal refusal = shared.reclaims.open(found.reclaims(), overBudget, profile, steps.forNextJob());
    if (refusal == null) {
      reclaims += found.reclaims().size();
      givers.values().forEach(each -> each.forget(found.choice().units()));
    } else {
      found.reclaims().forEach(reclaim -> refusals.accept(reclaim.pod(), refusal));
    }
  }
}
