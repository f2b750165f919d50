package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.disruption.internal.GroupLosses;
import io.berth.framework.internal.LongRunning;
import io.berth.framework.internal.ProtectionEnds;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.plugins.internal.accounting.RunningJobs;
import io.berth.resize.plugins.internal.reasons.Obstacle;
import io.berth.resize.queues.QueueInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules for the victims of one pending pod: those of fair share, and the profile's {@link VictimRules}. */
final class ReclaimRules {
  /** With {@code leastLostWork}, a job is protected this long after its first reclaim, and four times as long after each further one. */
  private static final Duration FIRST_PROTECTION = Duration.ofMinutes(8);
  private static final Duration LONGEST_PROTECTION = Duration.ofHours(2);

  private final ReclaimRound round;
  private final SharedFairShare shared;
  private final Asker asker;
  private final RunningJobs jobs;
  private final VictimRules rules;
  private final Set<Obstacle> obstacles = new LinkedHashSet<>();
  /** The earliest end of the protections among the obstacles. */
  private Instant firstEnd = Instant.MAX;

  ReclaimRules(SharedFairShare shared, ReclaimRound round, Asker asker) {
    this.shared = shared;
    this.round = round;
    this.asker = asker;
    this.rules = asker.rules();
    this.jobs = new RunningJobs(shared.queues, asker.handle());
  }

  /** Returns the protections that have stood in the way so far. */
  Set<Obstacle> obstacles() {
    return obstacles;
  }

  /** Returns the pods of a queue that may give, without those that have done too much work for this pod to take them. */
  List<Candidate> affordableIn(QueueShare queue, ReclaimCheck check) {
    if (shared.strays.visitorsOf(asker.queue()).test(queue)) {
      return round.candidates().of(queue).stream().filter(pod -> shared.strays.runsInPoolOf(asker.queue(), pod.pod())).toList();
    }
    if (!shared.args.savesWork() || !check.isLoanFrom(queue)) {
      return round.candidates().of(queue);
    }
    Candidates.Loanable loanable = round.candidates().loanableOf(queue);
    if (loanable.hasOthers()) {
      obstacles.add(Obstacle.TOO_MUCH_WORK);
    }
    return loanable.pods();
  }

  private boolean losesLittle(Candidate pod) {
    boolean isLittle = round.losses().isLittle(pod.pod());
    if (!isLittle) {
      obstacles.add(Obstacle.TOO_MUCH_WORK);
    }
    return isLittle;
  }

  /** Adds a pod, with the rest of its subgroup or job if that would fall below its minimum. Returns {@code null} if a rule forbids it. */
  @Nullable VictimSet take(VictimSet victims, Candidate chosen) {
    if (!victims.check().mayTakeFrom(chosen.queue()) || round.avoids(chosen.pod()) || !isEvictable(chosen.pod())) {
      return null;
    }
    if (chosen.isPlaceholder()) {
      return withinBudgets(victims.plus(chosen, List.of(chosen), true));
    }
    VictimGroup group = groupOf(chosen);
    Predicate<PodInfo> gone = pod -> victims.contains(pod) || shared.queues.planned().isLeaving(pod);
    List<PodInfo> rest = GroupLosses.leavingWith(asker.handle(), group, chosen.pod(), gone);
    boolean endsJob = rest.size() >= group.members().stream().filter(gone.negate()).count();
    if (rest.isEmpty() || (rest.size() > 1 && !rest.stream().allMatch(this::isEvictable))) {
      return null;
    }
    List<Candidate> all = rest.stream().map(pod -> requireNonNull(round.candidates().get(pod))).toList();
    // The members of a gang may name different queues.
    boolean allMayGive = VictimSet.byQueue(all).entrySet().stream()
        .allMatch(part -> victims.check().mayTakeFrom(part.getKey()) && isAffordable(victims.check(), part.getKey(), part.getValue()));
    if (!allMayGive
        || (endsJob && VictimSet.byQueue(all).keySet().stream().anyMatch(queue -> isTooYoung(jobs.of(chosen.counted()), queue)))) {
      return null;
    }
    return withinBudgets(victims.plus(chosen, all, endsJob));
  }

  /** With {@code leastLostWork}, only borrowers give. A loan takes only pods that lose little work, and leaves their queue its share. */
  private boolean isAffordable(ReclaimCheck check, QueueShare queue, List<Candidate> pods) {
    if (!shared.args.savesWork()) {
      return true;
    }
    ShareAmounts charges = ShareAmounts.of(VictimSet.charges(pods.stream()));
    if (check.isGuaranteed(queue, charges)) {
      return false;
    }
    if (!check.isLoanFrom(queue)) {
      return true;
    }
    if (!pods.stream().allMatch(this::losesLittle)) {
      return false;
    }
    if (!check.keepsShareWithout(queue, charges)) {
      obstacles.add(Obstacle.GIVER_BELOW_SHARE);
      return false;
    }
    return true;
  }

  private @Nullable VictimSet withinBudgets(VictimSet victims) {
    if (shared.args.respectBudgets() && victims.stream().map(Candidate::pod).anyMatch(round.newBudgetTest())) {
      obstacles.add(Obstacle.BUDGET);
      return null;
    }
    return victims;
  }

  /** Returns a value that is equal for pods whose eviction has the same effect on their jobs. */
  String jobKey(Candidate candidate) {
    List<PodInfo> pods = groupOf(candidate).members();
    return pods.size() > 1 ? pods.get(0).uid() : "";
  }

  /** Returns the pods that may have to leave with this one. A plugin's group may be larger than the job, which also a single pod has. */
  VictimGroup groupOf(Candidate candidate) {
    if (candidate.isPlaceholder()) {
      return new VictimGroup(candidate.pod().key(), List.of(candidate.pod()), 1, 0);
    }
    VictimGroup group = round.isStarted(candidate.pod()) ? round.started : rules.groupOf(candidate.pod());
    return requireNonNullElse(group, jobs.of(candidate.counted()).group());
  }

  /**
   * Returns whether all of a queue's pods are too young, and stay so for at least as long as a pod that this search has already met. They
   * would add neither a victim nor an earlier time to its answer. So a round costs little on a cluster whose jobs have all just started.
   */
  boolean isProtectedLonger(QueueShare queue) {
    if (firstEnd.equals(Instant.MAX)) {
      return false;
    }
    Duration configured = minRuntimeIn(queue);
    Object inputs = List.of(queue, configured, shared.queues.horizon(), asker.handle());
    return !round.candidates().protectedUntil(inputs, queue, pod -> protectedUntil(pod, configured)).isBefore(firstEnd);
  }

  /** Returns the earliest time at which the pod could be the first victim. A spare member of a job has no protection. */
  private Instant protectedUntil(Candidate pod, Duration configured) {
    if (pod.isPlaceholder() || shared.queues.planned().isLeaving(pod.pod())) {
      return Instant.MIN;
    }
    VictimGroup group = groupOf(pod);
    boolean endsJob = GroupLosses.leavingWith(asker.handle(), group, pod.pod(), other -> false).size() >= group.members().size();
    RunningJobs.Job job = jobs.of(pod.counted());
    Duration protection = Collections.max(List.of(configured, protectionAfterEvictions(job)));
    return requireNonNullElse(endsJob ? jobs.protectedUntil(job, protection) : null, Instant.MIN);
  }

  private Duration minRuntimeIn(QueueShare queue) {
    QueueShare giver = shared.shares.inSamePool(asker.queue(), queue) ? queue.branchApartFrom(asker.queue()) : queue;
    String branch = ReclaimCheck.isOrphan(queue) ? "" : giver.name();
    return jobs.minRuntime(branch, QueueInfo::reclaimMinRuntime, shared.args.defaultReclaimMinRuntime());
  }

  private boolean isTooYoung(RunningJobs.Job job, QueueShare queue) {
    Duration configured = minRuntimeIn(queue);
    Duration earned = protectionAfterEvictions(job);
    boolean isEarned = earned.compareTo(configured) > 0;
    Instant end = jobs.protectedUntil(job, isEarned ? earned : configured);
    if (end != null && round.started == null) {
      obstacles.add(isEarned ? Obstacle.earnedProtection(end) : Obstacle.minRuntime(end));
      firstEnd = Collections.min(List.of(firstEnd, end));
      shared.ticker.requestAt(end);
      ProtectionEnds.of(asker.handle()).reportProtection(end);
    }
    return end != null;
  }

  /** A plain server earns no protection, since it loses no more by a further eviction. */
  private Duration protectionAfterEvictions(RunningJobs.Job job) {
    int evictions = !shared.args.savesWork() ? 0 : job.group().members().stream().filter(pod -> !LongRunning.isPlainServer(pod))
        .mapToInt(shared.replaced::earlierReclaims).max().orElse(0);
    Duration protection = evictions == 0 ? Duration.ZERO : FIRST_PROTECTION;
    for (int i = 1; i < evictions && protection.compareTo(LONGEST_PROTECTION) < 0; i++) {
      protection = protection.multipliedBy(4);
    }
    return Collections.min(List.of(protection, LONGEST_PROTECTION));
  }

  private boolean isEvictable(PodInfo pod) {
    Obstacle obstacle = obstacle(pod);
    if (obstacle != null) {
      obstacles.add(obstacle);
    }
    return obstacle == null;
  }

  private @Nullable Obstacle obstacle(PodInfo pod) {
    NodeInfo node = round.snapshot().node(pod.nodeName());
    if (node == null || round.candidates().get(pod) == null) {
      return Obstacle.PART_OF_GROUP;
    }
    if (shared.replaced.isProtected(pod)) {
      return Obstacle.RECLAIMED_BEFORE;
    }
    if (pod.resizeDeferred() && shared.reclaims.of(pod) != null) { // its victims would have gone for nothing
      return Obstacle.RESIZING;
    }
    return rules.mayEvict(pod, node) instanceof PreemptionEligibility.NotEligible not ? Obstacle.of(not) : null;
  }
}
