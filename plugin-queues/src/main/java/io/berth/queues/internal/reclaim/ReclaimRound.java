package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.ExpectedRooms;
import io.berth.queues.internal.limits.CheaperVictims;
import io.berth.queues.internal.limits.NodeWaits;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.reasons.ReclaimRefusals;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.StepBudget;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.WaitAllowance;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One pass over the waiting jobs in queue order, right after a division. Each reclaim counts for the jobs after it. */
final class ReclaimRound {
  static final String LOOP = "reclaim";

  private static final long STEPS_TO_OPEN_FOR_A_POD = 30;

  private final SharedFairShare shared;
  private final Handle handle;
  private final SchedulerServices services;
  private final BiConsumer<PodInfo, Refusal> refusals;
  private final StartingJobs starting;
  private final StepBudget steps;
  /** By profile, since its plugins define the groups of victims. */
  private final Map<String, ReclaimableUnits> givers = new HashMap<>();
  /** The single pods that have found nothing since the round's last reclaim. */
  private final Map<Question, RefusedAttempt> refusedAttempts = new HashMap<>();
  /** The outcomes after which a job has looked ahead. Equal pods share an outcome, and would find the same victims. */
  private final Set<ReclaimAttempt.Refused> lookedAhead = Collections.newSetFromMap(new IdentityHashMap<>());
  /** The UIDs of the pods that those jobs expect to evict. */
  private final Set<String> expectedVictims = new HashSet<>();
  private final ExpectedRooms expectedRooms;
  /** The givers if the unreachable nodes were lost, by profile. */
  private final Map<String, ReclaimableUnits> giversAfterLosses = new HashMap<>();
  private @Nullable Boolean isAnyGangInDoubt;
  private int reclaims;

  /** A value that is equal for pods whose attempts have the same outcome. */
  private record Question(Object shape, QueueAmounts demandBesideWinners, String nominatedNode, boolean blocked, boolean triedToPreempt) {}

  private record RefusedAttempt(ReclaimAttempt attempt, ReclaimAttempt.Refused outcome) {}

  enum Mode {
    RECLAIM,
    /** Refuses jobs as usual, but ends instead of making the first reclaim. */
    UP_TO_FIRST_RECLAIM
  }

  enum End {
    /** All jobs have had their turn. */
    COMPLETE,
    /** The work of a round is used up. */
    EXHAUSTED,
    AT_RECLAIM
  }

  /** A leaf's jobs, ranked when the round had made a number of reclaims. */
  private record RankedLeaf(Deque<AskingJob> jobs, List<QueueRank> ranks, int reclaims) {}

  ReclaimRound(SharedFairShare shared, Handle handle, SchedulerServices services, StepBudget steps, BiConsumer<PodInfo, Refusal> refusals) {
    this.shared = shared;
    this.handle = handle;
    this.services = services;
    this.refusals = refusals;
    this.starting = new StartingJobs(shared.queues, handle);
    this.steps = steps;
    expectedRooms = new ExpectedRooms(shared.queues);
  }

  /** Serves the jobs, each leaf's in the given order. */
  End run(List<AskingJob> jobs, Mode mode) {
    // 1. Rank the leaf queues by their shares, each with its first job.
    var leaves = new PriorityQueue<RankedLeaf>((a, b) -> Shares.comparePaths(a.ranks, b.ranks));
    Map<QueueShare, Deque<AskingJob>> byLeaf = new LinkedHashMap<>();
    jobs.forEach(job -> byLeaf.computeIfAbsent(job.queue(), leaf -> new ArrayDeque<>()).add(job));
    byLeaf.values().forEach(ofLeaf -> leaves.add(rank(ofLeaf)));
    while (!leaves.isEmpty() && !steps.isSpent()) {
      // 2. Take the next job of the first leaf, unless a reclaim has outdated that leaf's rank.
      RankedLeaf ranked = leaves.remove();
      if (ranked.reclaims != reclaims) {
        leaves.add(rank(ranked.jobs));
        continue;
      }
      AskingJob job = reclaims == 0 ? ranked.jobs.remove() : ranked.jobs.remove().renewed(shared);

      if (!shared.queues.searchIn(LOOP, "the reclaim", job.head(), () -> serve(job, ranked, mode), () -> refuseAfterFailure(job))) {
        return End.AT_RECLAIM;
      }

      // 6. Rank the leaf again, with its next job.
      if (!ranked.jobs.isEmpty()) {
        leaves.add(rank(ranked.jobs));
      }
    }
    return leaves.isEmpty() ? End.COMPLETE : End.EXHAUSTED;
  }

  /** Returns whether the round goes on. */
  private boolean serve(AskingJob job, RankedLeaf ranked, Mode mode) {
    // 3. Search for victims. If other jobs are about to start in free room, charge them and search again.
    ReclaimAttempt attempt = newAttempt(job);
    ReclaimAttempt.Outcome outcome = outcomeOf(attempt, job);
    if (outcome instanceof ReclaimAttempt.Found && starting.chargeThoseThatFit(job.queue(), ranked.jobs, steps.forNextJob())) {
      outcome = outcomeOf(attempt, job);
    }

    if (outcome instanceof ReclaimAttempt.Refused refused) {
      // 4. Refuse a job that has no victims. It may then preempt in its own queue.
      starting.passed(job);
      refuse(attempt, job, refused);
    } else if (outcome instanceof ReclaimAttempt.Found found && !refuseDespiteVictims(attempt, job, found)) {
      // 5. Otherwise hold its room and evict, unless the room comes too late or cheaper victims are near.
      if (mode == Mode.UP_TO_FIRST_RECLAIM) {
        return false;
      }
      open(found.with(found.byCheckpoints().get()), job.handle());
    }
    return true;
  }

  /** The search may have left the tables of victims half changed, so the next job reads them again. */
  private boolean refuseAfterFailure(AskingJob job) {
    givers.clear();
    giversAfterLosses.clear();
    refusedAttempts.clear();
    job.members().forEach(member -> refusals.accept(member, ReclaimRefusals.FAILED));
    return true;
  }

  /** Returns the first pod that would, by the horizon, reclaim from a job which a trial has just started. Opens no request. */
  Optional<PodInfo> firstToTake(List<PodInfo> winners, List<AskingJob> jobs, Instant horizon) {
    Set<String> started = winners.stream().map(PodInfo::uid).collect(Collectors.toSet());
    QueueShare queue = shared.shares.byName().get(shared.queues.job(winners.get(0)).membership().queue());
    if (queue == null || jobs.isEmpty()) {
      return Optional.empty();
    }
    List<PricedUnit> asVictim = jobs.stream().map(this::giversFor).distinct()
        .map(each -> each.inventory.addJob(new VictimGroup("", winners, winners.size(), 0))).toList();
    // The winners go together, unless they join a running gang, which may give up some of them.
    boolean isWholeJob = Stream.ofNullable(handle.podGroups().of(winners.get(0))).flatMap(gang -> gang.placed().stream())
        .allMatch(member -> started.contains(member.uid()));
    QueueAmounts size = isWholeJob ? asVictim.getFirst().coreIn(queue.name()) : QueueAmounts.ZERO;
    for (AskingJob job : jobs) {
      if (steps.isSpent()) {
        break;
      }
      ReclaimAttempt attempt = newAttempt(job).lookingAheadTo(horizon);
      if (job.queue().equals(queue) || attempt.entitlement(Entitlement.Scope.NONE).check().isGuaranteed(queue, ShareAmounts.ZERO)) {
        continue;
      }
      if (!attempt.mayTake(queue, size)) {
        services.shortcutCheck.expectSame("that a waiting owner takes the winner", false, () -> takesAny(started, job,
            () -> new ReclaimAttempt(shared, giversFor(job), starting, job, new ReclaimAttempt.Lifted(horizon, false),
                StepBudget.ofTask(shared.queues)).searchAllOffers()));
      } else if (takesAny(started, job, () -> outcomeOf(attempt, job))) {
        return Optional.of(job.members().get(0));
      }
    }
    return Optional.empty();
  }

  private static boolean takesAny(Set<String> uids, AskingJob job, Supplier<ReclaimAttempt.Outcome> search) {
    return LoopFailures.forJob("the reclaim", job.head(), () -> search.get() instanceof ReclaimAttempt.Found found
        && found.choice().victims().stream().map(PodInfo::uid).anyMatch(uids::contains), () -> false);
  }

  /** Checks the jobs that rounds pass over. */
  void checkAllAreRefused(List<AskingJob> jobs) {
    for (AskingJob job : jobs) {
      if (newAttempt(job).searchAllOffers() instanceof ReclaimAttempt.Found) {
        services.shortcutCheck.fail("the refusal of pod " + job.head().key() + " stands, but it can reclaim");
      }
    }
  }

  private RankedLeaf rank(Deque<AskingJob> jobs) {
    steps.spend(2);
    AskingJob next = jobs.element();
    return new RankedLeaf(jobs, shared.shares.rankPath(next.queue(), ShareAmounts.of(next.demandOfHead(shared.queues, ""))), reclaims);
  }

  /** Refuses a job that should not evict its victims now, and returns whether it has done so. */
  private boolean refuseDespiteVictims(ReclaimAttempt attempt, AskingJob job, ReclaimAttempt.Found found) {
    if (job.isResize() && endsBeforeItsVictims(job.head(), found.choice())) {
      refusals.accept(job.head(), ReclaimRefusals.ENDS_FIRST);
      return true;
    }
    return awaitsCheaperVictims(attempt, job, found);
  }

  /** Equal pods share a refusal, unless it is one that each of them must get for itself before it may ask. */
  private ReclaimAttempt.Outcome outcomeOf(ReclaimAttempt attempt, AskingJob job) {
    Question question = job.isSingle() && attempt.mayBeShared() ? questionOf(job) : null;
    RefusedAttempt known = refusedAttempts.get(question);
    if (known != null) {
      services.shortcutCheck.expectSame("that an equal pod's reclaim is refused", true,
          () -> attempt.searchAllOffers() instanceof ReclaimAttempt.Refused);
      known.attempt.retryAtEventsOfRefusers(job);
      known.attempt.noteRulesFor(job);
      return known.outcome;
    }
    ReclaimAttempt.Outcome outcome = attempt.run();
    if (!(outcome instanceof ReclaimAttempt.Refused refused)) {
      refusedAttempts.clear();
    } else if (question != null) {
      refusedAttempts.put(question, new RefusedAttempt(attempt, refused));
    }
    return outcome;
  }

  private ReclaimAttempt newAttempt(AskingJob job) {
    return new ReclaimAttempt(shared, giversFor(job), starting, job, ReclaimAttempt.Lifted.NOTHING, steps.forNextJob());
  }

  private ReclaimableUnits giversFor(AskingJob job) {
    return givers.computeIfAbsent(job.handle().profileName(), _ -> new ReclaimableUnits(job.handle(), services, shared, steps));
  }

  /** A follower that is no gang's member has the shape of its leader. */
  private Question questionOf(AskingJob job) {
    PodInfo pod = job.head();
    PodInfo leader = handle.podGroups().of(pod) == null ? services.engine.leaderOf(pod) : null;
    return new Question(shared.queues.pending().shapeOf(requireNonNullElse(leader, pod)), job.demand(shared.queues),
        pod.nominatedNodeName(), job.blockedByOwnQueue(), shared.backlog.hasTriedToPreempt(pod));
  }

  /** The deadline of a pod that grows is running already, so the pod may be gone when it has its room. */
  private boolean endsBeforeItsVictims(PodInfo pod, Choice choice) {
    Long deadline = pod.pod().getSpec().getActiveDeadlineSeconds();
    Instant start = pod.startTime();
    return deadline != null && start != null && choice.victims().stream()
        .anyMatch(victim -> Duration.between(start, LeavingPods.dueAt(victim, handle.timers().now())).toSeconds() >= deadline);
  }

  /** Refuses and charges a job that waits for {@linkplain NodeWaits nodes} or for {@link CheaperVictims}, and returns whether it does. */
  private boolean awaitsCheaperVictims(ReclaimAttempt attempt, AskingJob job, ReclaimAttempt.Found found) {
    PodInfo first = job.members().get(0);
    NodeWaits nodes = shared.limits.remedies().nodeWaits();
    Refusal wait = job.isResize() ? null : waitForNodes(job, found.choice(), nodes);
    if (wait == null && found.metProtection()) {
      wait = CheaperVictims.of(first, shared.queues, handle)
          .map(rule -> rule.insteadOf(found.choice(), horizon -> choiceOf(attempt.lookingAheadTo(horizon)))).orElse(null);
    }
    if (wait != null) {
      starting.charge(job);
      shared.ticker.requestAt(requireNonNull(wait.until()));
      nodes.charge(job.members(), wait);
      for (PodInfo member : job.members()) {
        refusals.accept(member, wait);
      }
      shared.reclaimers.add(job);
    }
    return wait != null;
  }

  private @Nullable Refusal waitForNodes(AskingJob job, Choice choice, NodeWaits nodes) {
    PodInfo first = job.members().get(0);
    if (job.blockedByOwnQueue()) {
      return nodes.insteadOfOtherQueues(choice, first, expectedRooms);
    }
    Refusal wait = nodes.insteadOf(choice, first, expectedRooms);
    if (wait == null && !shared.limits.gangs().standingOf(first).ownsAnyLevel()) {
      wait = nodes.insteadOfLoan(choice, first, expectedRooms);
    }
    if (wait == null) {
      wait = nodes.untilVictimsCanRestart(choice, first);
    }
    if (isAnyGangInDoubt == null) {
      isAnyGangInDoubt = nodes.isAnyGangInDoubt();
    }
    return wait != null || !isAnyGangInDoubt ? wait : nodes.untilGangIsLost(choice, first, () -> choiceOf(attemptAfterLosses(job)));
  }

  private ReclaimAttempt attemptAfterLosses(AskingJob job) {
    ReclaimableUnits units = giversAfterLosses.computeIfAbsent(job.handle().profileName(), _ -> {
      var fresh = new ReclaimableUnits(job.handle(), services, shared, steps);
      fresh.inventory.giveUpUnreachableNodes();
      return fresh;
    });
    return new ReclaimAttempt(shared, units, starting, job, ReclaimAttempt.Lifted.NOTHING, steps.forNextJob());
  }

  private static Optional<Choice> choiceOf(ReclaimAttempt attempt) {
    return attempt.run() instanceof ReclaimAttempt.Found found ? Optional.of(found.choice()) : Optional.empty();
  }

  /**
   * A job that may ask, but has found no victims, is a waiting owner. A known time at which it can reclaim together with a preemption says
   * more than the refusal of a reclaim alone, and so does a search that has given up.
   */
  private void refuse(ReclaimAttempt attempt, AskingJob job, ReclaimAttempt.Refused refused) {
    Refusal mixed = refused.withPreemption();
    Refusal refusal = mixed.kind().isTimed() || mixed.subject().equals(PreemptionRefusals.GAVE_UP.subject()) ? mixed : refused.alone();
    Refusal ofJob = job.isSingle() ? refusal : ReclaimRefusals.ofGroup(refusal, shared.queues.accounting().minMember(job.counted()) > 1);
    boolean endsInReclaim = leavesRoomToPreemptor(attempt, job, refused, ofJob);
    for (PodInfo member : job.members()) {
      shared.backlog.noteOutlook(member, ofJob, endsInReclaim);
      refusals.accept(member, ofJob);
    }
    if (refused.lacksVictims() || ((refused.alone().isNeeded() || job.blockedByOwnQueue()) && job.hasLowerPriorities(shared.queues))) {
      shared.reclaimers.add(job);
    }
  }

  /**
   * Returns whether the job could take a preemptor's room, but finds victims among the jobs whose protection ends within two minutes. Each
   * victim counts for one job. Otherwise a second owner would give up the room for nothing, and then meet the preemptor's protection.
   */
  private boolean leavesRoomToPreemptor(ReclaimAttempt attempt, AskingJob job, ReclaimAttempt.Refused refused, Refusal refusal) {
    Instant horizon = handle.timers().now().plus(WaitAllowance.IN_ALL);
    Instant end = refusal.until();
    boolean endsSoon = shared.args.savesWork() && end != null && !end.isAfter(horizon);
    if (!endsSoon || !shared.backlog.isOwnerAgainstAnyPreemptor(job.head()) || !lookedAhead.add(refused)) {
      return false;
    }
    Optional<List<String>> victims = choiceOf(attempt.lookingAheadTo(horizon))
        .map(choice -> choice.victims().stream().map(PodInfo::uid).toList()).filter(uids -> Collections.disjoint(expectedVictims, uids));
    victims.ifPresent(expectedVictims::addAll);
    return victims.isPresent();
  }

  private void open(ReclaimAttempt.Found found, Handle profile) {
    List<PodInfo> victims = found.choice().victims();
    steps.spend(STEPS_TO_OPEN_FOR_A_POD * (victims.size() + found.reclaims().size()));
    DisruptionBudgets.Account account = shared.budgets.open(shared.budgetPurpose());
    Set<String> overBudget = victims.stream().filter(pod -> account.take(pod) != null).map(PodInfo::uid).collect(Collectors.toSet());
    Refusal refusal = shared.queues.alternatives()
        .withSpare(found.spareGpus(), found.restricted(),
            () -> Optional.ofNullable(shared.reclaims.open(found, overBudget, profile, steps.forNextJob())))
        .orElse(null);
    if (refusal == null) {
      reclaims += found.reclaims().size();
      givers.values().forEach(each -> each.forget(found.choice().units()));
      giversAfterLosses.clear();
    } else {
      found.reclaims().forEach(reclaim -> refusals.accept(reclaim.pod(), refusal));
    }
  }
}
