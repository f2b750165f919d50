package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.internal.Groups;
import io.berth.framework.disruption.internal.LeavingPods;
import io.berth.framework.internal.Followers;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.fairshare.internal.QuotaStanding;
import io.berth.resize.fairshare.internal.ShareExcess;
import io.berth.resize.plugins.internal.accounting.Losses;
import io.berth.resize.plugins.internal.accounting.PlannedUsage;
import io.berth.resize.plugins.internal.limits.CheaperVictims;
import io.berth.resize.plugins.internal.limits.PodShape;
import io.berth.resize.plugins.internal.reasons.ReclaimRefusals;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One pass over the waiting pods in queue order, right after a division. Each reclaim counts for the pods after it. */
final class ReclaimRound {
  /** The work after which the other pods wait for the next round. A unit is about one set of victims examined. */
  private static final int MAX_WORK = 20_000;
  /** The work after which one job stops looking for better victims. */
  private static final int MAX_WORK_TO_REFINE = 3_000;

  private final SharedFairShare shared;
  private final Handle handle;
  private final BiConsumer<PodInfo, Refusal> refusals;
  private final PreemptingReclaim preempting;
  final JobSearch jobs;
  private final StartingJobs starting;
  private final Losses losses;
  private final Candidates candidates;
  /** The reclaims of the earlier members of a group, during its dry run. */
  private final List<ReclaimChoice> assumed = new ArrayList<>();
  private final Map<Object, List<PodReclaim.Option>> guessesByShape = new HashMap<>();
  private int missingMembers = 1;
  private @Nullable Snapshot snapshot;
  private Map<Object, Refusal> refusalsByShape = new HashMap<>();
  private Function<Asker, @Nullable List<String>> allowedNodes = asker -> null;
  private @Nullable Predicate<PodInfo> avoided;
  /** The demand of the members that search after the present one, during a dry run. */
  private QueueAmounts laterMembers = QueueAmounts.ZERO;
  /** The winner that a trial has started, if the round only looks ahead. */
  @Nullable VictimGroup started;
  private int reclaims;
  private int work;
  private int workBeforeSearch;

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

  ReclaimRound(SharedFairShare shared, Handle handle, BiConsumer<PodInfo, Refusal> refusals) {
    this.shared = shared;
    this.handle = handle;
    this.refusals = refusals;
    this.preempting = new PreemptingReclaim(shared, this);
    this.jobs = new JobSearch(shared, this, preempting);
    this.starting = new StartingJobs(shared.queues, handle);
    this.losses = new Losses(shared.queues, handle, new Groups(handle, handle.runner().preemptionExtensions())::of);
    this.candidates = new Candidates(this::snapshot, shared, handle, losses);
  }

  /** Serves the pods, each leaf's in the given order. */
  End run(List<Asker> askers, Mode mode) {
    var turns = new PriorityQueue<Turn>((a, b) -> Shares.comparePaths(a.ranks, b.ranks));
    Map<QueueShare, Deque<Asker>> byLeaf = new LinkedHashMap<>();
    askers.forEach(asker -> byLeaf.computeIfAbsent(asker.queue(), leaf -> new ArrayDeque<>()).add(asker));
    byLeaf.values().forEach(pods -> turns.add(turn(pods)));
    while (!turns.isEmpty() && !isExhausted()) {
      Turn turn = turns.remove();
      if (turn.reclaims == reclaims) {
        Handle profile = turn.askers.element().handle();
        List<ReclaimChoice> found = searchForNext(turn.askers);
        if (!found.isEmpty() && mode == Mode.UP_TO_FIRST_RECLAIM) {
          return End.AT_RECLAIM;
        } else if (!found.isEmpty()) {
          open(found, profile);
        }
      }
      if (!turn.askers.isEmpty()) {
        turns.add(turn(turn.askers));
      }
    }
    return turns.isEmpty() ? End.COMPLETE : End.EXHAUSTED;
  }

  /** Returns the first pod that would reclaim from a job which a trial has just started. Opens no request. */
  Optional<PodInfo> firstToTake(List<PodInfo> winners, Deque<Asker> askers) {
    started = new VictimGroup("", winners, winners.size(), 0);
    QueueShare queue = shared.shares.byName().get(shared.queues.job(winners.get(0)).membership().queue());
    while (queue != null && !askers.isEmpty() && !isExhausted()) {
      AskingJob job = AskingJob.takeFirst(askers, shared.queues, handle.podGroups());
      Asker first = job.members().get(0);
      if (!first.queue().equals(queue) && !check(first, job.demand(shared.queues)).isGuaranteed(queue, ShareAmounts.ZERO)
          && JobReclaim.victims(jobs.find(job).reclaims()).anyMatch(this::isStarted)) {
        return Optional.of(first.pod());
      }
    }
    return Optional.empty();
  }

  boolean isStarted(PodInfo pod) {
    return started != null && started.members().stream().anyMatch(member -> member.uid().equals(pod.uid()));
  }

  private Turn turn(Deque<Asker> askers) {
    spend(1);
    Asker next = askers.element();
    return new Turn(askers, shared.shares.rankPath(next.queue(), ShareAmounts.of(next.demand(shared.queues, ""))), reclaims);
  }

  /** Takes the first job from the list, and returns its reclaims, or refuses it. */
  private List<ReclaimChoice> searchForNext(Deque<Asker> askers) {
    AskingJob job = AskingJob.takeFirst(askers, shared.queues, handle.podGroups());
    spend(job.isSingle() ? 0 : askers.size() / 100);
    Asker first = job.members().get(0);
    JobSearch.Outcome outcome = jobs.find(job);
    if (!outcome.reclaims().isEmpty() && starting.chargeThoseThatFit(first.queue(), askers)) {
      outcome = jobs.find(job);
    }
    if (outcome.reclaims().isEmpty()) {
      starting.passed(job);
      refuse(job, outcome.alone(), outcome.withPreemption());
      return List.of();
    }
    if (first.isResize() && endsBeforeItsVictims(first.pod(), outcome.reclaims())) {
      refusals.accept(first.pod(), ReclaimRefusals.ENDS_FIRST);
      return List.of();
    }
    return awaitsCheaperVictims(job, outcome.reclaims()) ? List.of() : outcome.reclaims();
  }

  /** The deadline of a pod that grows is running already, so the pod may be gone when it has its room. */
  private boolean endsBeforeItsVictims(PodInfo pod, List<ReclaimChoice> found) {
    Long deadline = pod.pod().getSpec().getActiveDeadlineSeconds();
    Instant start = pod.startTime();
    return deadline != null && start != null && JobReclaim.victims(found)
        .anyMatch(victim -> Duration.between(start, LeavingPods.dueAt(victim, handle.timers().now())).toSeconds() >= deadline);
  }

  /** Refuses and charges a job that waits for {@link CheaperVictims}, and returns whether it does. */
  private boolean awaitsCheaperVictims(AskingJob job, List<ReclaimChoice> found) {
    Refusal wait = CheaperVictims.of(job.members().get(0).pod(), shared.queues, handle)
        .map(rule -> rule.insteadOf(JobReclaim.victims(found).toList(), losses,
            () -> JobReclaim.victims(jobs.find(job).reclaims()).toList()))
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
   * If the job as a whole may not ask, that is the reason, whatever has stopped its first members. Otherwise it is a waiting owner. A known
   * time at which it can reclaim together with a preemption says more than either.
   */
  private void refuse(AskingJob job, Refusal alone, List<Refusal> withPreemption) {
    Asker first = job.members().get(0);
    Refusal atEntry = alone.isNeeded() ? entryRefusal(first, job.demand(shared.queues)) : null;
    Refusal refusal = withPreemption.stream().filter(other -> other.kind().isTimed()).findFirst()
        .orElse(atEntry != null && job.isComplete() ? atEntry : alone);
    Refusal ofJob = job.isSingle() ? refusal : ReclaimRefusals.ofGroup(refusal, shared.queues.accounting().minMember(first.counted()) > 1);
    job.members().forEach(member -> refusals.accept(member.pod(), ofJob));
    if ((alone.isNeeded() && atEntry == null)
        || ((alone.isNeeded() || first.heldByOwnQueue()) && first.hasLowerPriorities(shared.queues))) {
      job.members().forEach(shared.owners::add);
    }
  }

  /**
   * Returns the reclaims that the job's core finds, each member beside the earlier ones, and leaves no trace.
   *
   * @param nodes returns the nodes that a member may take, or {@code null} for all
   * @param avoidedAsLastResort whether a later member without other victims may take the {@linkplain #avoiding avoided} pods
   */
  List<ReclaimChoice> dryRun(AskingJob job, Function<Asker, @Nullable List<String>> nodes, boolean avoidedAsLastResort,
      Consumer<Refusal> onRefusal) {
    PlannedUsage planned = shared.queues.planned();
    allowedNodes = nodes;
    missingMembers = job.missing();
    try {
      return withOwnRefusals(() -> {
        for (int i = 0; i + membersWithoutRoom() <= job.core().size() && assumed.size() < job.missing(); i++) {
          Asker member = job.core().get(i);
          List<PodInfo> rest = job.core().stream().skip(i).limit(membersWithoutRoom()).map(Asker::pod).toList();
          laterMembers = shared.queues.demandOf(rest).minus(shared.queues.demandOf(List.of(member.pod())));
          ReclaimChoice reclaim = search(member, onRefusal);
          if (reclaim == null && avoidedAsLastResort && avoided != null && JobReclaim.victims(assumed).findAny().isPresent()) {
            reclaim = avoiding(null, () -> search(member, onRefusal));
          }
          if (reclaim != null) {
            planned.reserve(new RoomRequest.Placement(reclaim.pod(), reclaim.node(), false), true);
            reclaim.victims().forEach(victim -> planned.assumeVictim(victim.pod(), true));
            assumed.add(reclaim);
          }
        }
        return List.copyOf(assumed);
      });
    } finally {
      for (ReclaimChoice reclaim : assumed) {
        planned.reserve(new RoomRequest.Placement(reclaim.pod(), reclaim.node(), false), false);
        reclaim.victims().forEach(victim -> planned.assumeVictim(victim.pod(), false));
      }
      assumed.clear();
      allowedNodes = asker -> null;
      laterMembers = QueueAmounts.ZERO;
      missingMembers = 1;
    }
  }

  /** Returns how many members of the asking job have yet to find room. */
  int membersWithoutRoom() {
    return missingMembers - assumed.size();
  }

  /** Returns the guesses for the nodes. Pods of one size and queue share them for the round, in which victims only become scarcer. */
  List<PodReclaim.Option> guessesFor(Asker asker, Supplier<List<PodReclaim.Option>> guess) {
    Object shape = List.of(asker.queue(), asker.demand(shared.queues, ""), asker.pod().resources().incoming(), missingMembers,
        shared.limits.gangs().standingOf(asker.pod()), shared.queues.horizon(), jobs.ignoresSiblings());
    return avoided != null && !guessesByShape.containsKey(shape) ? guess.get()
        : guessesByShape.computeIfAbsent(shape, unused -> guess.get());
  }

  /** Runs a search as if these running pods were leaving. */
  <T> T without(List<PodInfo> pods, Supplier<T> search) {
    pods.forEach(pod -> shared.queues.planned().assumeVictim(pod, true));
    try {
      return withOwnRefusals(search);
    } finally {
      pods.forEach(pod -> shared.queues.planned().assumeVictim(pod, false));
    }
  }

  /** Runs a search that leaves these pods alone. */
  <T> T avoiding(@Nullable Predicate<PodInfo> pods, Supplier<T> search) {
    Predicate<PodInfo> outer = avoided;
    avoided = pods;
    try {
      return withOwnRefusals(search);
    } finally {
      avoided = outer;
    }
  }

  /** A refusal under an assumption says nothing about other pods, and the reverse. */
  private <T> T withOwnRefusals(Supplier<T> search) {
    Map<Object, Refusal> outer = refusalsByShape;
    refusalsByShape = new HashMap<>();
    try {
      return search.get();
    } finally {
      refusalsByShape = outer;
    }
  }

  /** Returns the nodes that a member may take in its gang's dry run, or {@code null} for any other pod. */
  @Nullable List<String> allowedNodes(Asker asker) {
    return allowedNodes.apply(asker);
  }

  private void open(List<ReclaimChoice> together, Handle profile) {
    List<PodInfo> victims = JobReclaim.victims(together).toList();
    Set<String> overBudget = victims.stream().filter(newBudgetTest()).map(PodInfo::uid).collect(Collectors.toSet());
    Refusal refusal = shared.reclaims.open(together, overBudget, profile);
    if (refusal == null) {
      reclaims += together.size();
      refusalsByShape.clear();
      preempting.forgetRefusals();
    } else {
      together.forEach(reclaim -> refusals.accept(reclaim.pod(), refusal));
    }
  }

  /** Puts the earlier members of a group into a trial: those of one node, or all if the pod's rules reach beyond its node. */
  Status placeAssumed(Trial trial, PodInfo pod, String node) {
    boolean all = pod.hasAffinity() || !pod.topologySpreadConstraints().isEmpty();
    List<ReclaimChoice> earlier = assumed.stream().filter(reclaim -> all || reclaim.node().equals(node)).toList();
    if (all && !earlier.isEmpty()) {
      shared.queues.planned().leaving().forEach(trial::remove);
    }
    spend(earlier.size());
    return earlier.stream().map(reclaim -> trial.place(reclaim.pod(), reclaim.node())).filter(status -> !status.isSuccess()).findFirst()
        .orElse(Status.SUCCESS);
  }

  /** Returns a reclaim, or passes on why there is none. Equal pods share a refusal until the next reclaim. */
  @Nullable ReclaimChoice search(Asker asker, Consumer<Refusal> onRefusal) {
    Refusal refusal = entryRefusal(asker, asker.demand(shared.queues, "").plus(laterMembers));
    if (refusal != null) {
      onRefusal.accept(refusal);
      return null;
    }
    Object shape = shapeOf(asker);
    refusal = refusalsByShape.get(shape);
    if (refusal == null) {
      var search = new PodReclaim(shared, this, asker);
      ReclaimChoice reclaim = search.find();
      if (reclaim != null) {
        refusalsByShape.clear();
        return reclaim;
      }
      refusal = search.refusal();
      refusalsByShape.put(shape, refusal);
    }
    onRefusal.accept(refusal);
    return null;
  }

  /** Returns a value that is equal for pods whose searches have the same result. A follower that is no gang's member has the shape of its leader. */
  Object shapeOf(Asker asker) {
    PodInfo pod = asker.pod();
    PodInfo leader = handle.podGroups().of(pod) == null ? Followers.of(handle).leaderOf(pod) : null;
    return List.of(asker.queue(), asker.preemptible(), shared.queues.priority(pod), asker.demand(shared.queues, ""),
        pod.nominatedNodeName(), jobs.ignoresSiblings(), shared.queues.horizon(),
        asker.isResize() ? pod.uid() : PodShape.of(requireNonNullElse(leader, pod).pod()));
  }

  private @Nullable Refusal entryRefusal(Asker asker, QueueAmounts demand) {
    if (asker.pod().neverPreempts()) {
      return ReclaimRefusals.NEVER_PREEMPTS;
    }
    if (asker.isResize() && shared.queues.planned().isLeaving(asker.pod())) {
      return ReclaimRefusals.BEING_EVICTED;
    }
    if (asker.rules().mayPreempt() instanceof PreemptionEligibility.NotEligible not) {
      return ReclaimRefusals.of(not);
    }
    ShareExcess excess = check(asker, demand).excess();
    return excess == null ? null : ReclaimRefusals.of(excess);
  }

  /** Returns what the pod, or the core of its gang, adds to its queues. */
  QueueAmounts demandOfJob(Asker asker) {
    QueueAmounts ofGang = asker.isResize() ? null : shared.limits.gangs().demand(asker.pod());
    return ofGang == null ? asker.demand(shared.queues, "") : ofGang;
  }

  /** Returns whether any pod is leaving or may be taken for this one. Otherwise a search ends without a trial. */
  boolean mayGain(Asker asker) {
    return !new PodReclaim(shared, this, asker).isFutile();
  }

  /** Returns the rules for one member with this demand. They judge the whole job, whose earlier members are charged already. */
  ReclaimCheck checkOfJob(Asker member, QueueAmounts demand) {
    return check(member, demand.plus(laterMembers));
  }

  ReclaimCheck check(Asker asker, QueueAmounts demand) {
    return checkBeside(QueueAmounts.ZERO, asker, demand);
  }

  /** Returns the rules as if the preemptible pods of the asker's queue used this much more. */
  ReclaimCheck checkBeside(QueueAmounts more, Asker asker, QueueAmounts demand) {
    Function<String, QueueUsage> planned = starting.addedTo(shared.queues.planned()::of);
    Function<String, QueueUsage> usage = shared.shares.inPoolOf(asker.queue(), planned);
    if (jobs.ignoresSiblings() || !more.isZero()) {
      Function<String, QueueUsage> actual = usage;
      Function<String, QueueUsage> ofLevel = jobs.ignoresSiblings() ? level -> actual.apply(asker.queue().name()) : actual;
      List<String> path = shared.queues.pathOf(asker.pod()).toList();
      usage = queue -> path.contains(queue) ? ofLevel.apply(queue).plus(QueueUsage.placed(more, true)) : actual.apply(queue);
    }
    return shared.shares.check(asker.queue(), demand, asker.preemptible(), usage, starting.addedTo(shared.queues.planned()::reserved))
        .withVisitors(shared.strays.visitorsOf(asker.queue()));
  }

  /** Returns a test that charges each pod to its disruption budgets, after the victims so far. It is true if a budget is exhausted. */
  Predicate<PodInfo> newBudgetTest() {
    DisruptionBudgets.Account account =
        shared.budgets.open(shared.args.respectBudgets() ? DisruptionBudgets.Purpose.EVICTION : DisruptionBudgets.Purpose.PREEMPTION);
    assumed.forEach(reclaim -> reclaim.victims().forEach(victim -> account.take(victim.pod())));
    return pod -> account.take(pod) != null;
  }

  /** Returns a budget test that is also true for a pod that an earlier reclaim failed to evict, and for one that does not borrow. */
  Predicate<Candidate> newLastResortTest() {
    Predicate<PodInfo> lastResort = newBudgetTest().or(shared.reclaims::failedToEvict);
    return candidate -> lastResort.test(candidate.pod()) || (shared.args.savesWork() && isWithinQuota(candidate));
  }

  /** Such a pod may be taken only where the quotas of a parent's children exceed its own. */
  private boolean isWithinQuota(Candidate pod) {
    ShareAmounts used = ShareAmounts.of(shared.queues.planned().of(pod.queue().name()).allocated());
    return !ReclaimCheck.isOrphan(pod.queue())
        && QuotaStanding.borrowedBy(pod.queue().queue(), used, ShareAmounts.of(pod.charge())) == null;
  }

  boolean avoids(PodInfo pod) {
    return avoided != null && avoided.test(pod);
  }

  Losses losses() {
    return losses;
  }

  /** Returns the earlier members of a group that its dry run has sent to the node. */
  Stream<PodInfo> assumedOn(NodeInfo node) {
    return assumed.stream().filter(reclaim -> reclaim.node().equals(node.name())).map(ReclaimChoice::pod)
        .filter(pod -> node.pod(pod.uid()) == null);
  }

  Snapshot snapshot() {
    if (snapshot == null) {
      snapshot = handle.planning().currentSnapshot();
    }
    return snapshot;
  }

  Candidates candidates() {
    return candidates;
  }

  void spend(int units) {
    work += units;
  }

  void beginSearch() {
    workBeforeSearch = work;
  }

  /** Returns whether the present search may go on to look for better victims. */
  boolean mayRefine() {
    return work - workBeforeSearch < MAX_WORK_TO_REFINE;
  }

  boolean isExhausted() {
    return work > MAX_WORK;
  }
}
