package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The searches of one job in a round, in their order: a reclaim alone, and then a reclaim together with a preemption.
 *
 * <p>With {@code leastLostWork}, a team's quota also holds while its sibling's loan fills their department's quota. For example, the team
 * needs a whole node, on which the sibling and another department both borrow. So both searches are repeated as if the siblings used
 * nothing, and their victims must then {@linkplain #confirms bring the department within its quota}.
 */
final class JobSearch {
  private final SharedFairShare shared;
  private final ReclaimRound round;
  private final PreemptingReclaim preempting;
  /** While the siblings are ignored, the rules that count them. */
  private @Nullable ReclaimCheck withSiblings;

  /** The reclaims of a job, or why it has found none alone and none together with a preemption. */
  record Outcome(List<ReclaimChoice> reclaims, Refusal alone, List<Refusal> withPreemption) {}

  JobSearch(SharedFairShare shared, ReclaimRound round, PreemptingReclaim preempting) {
    this.shared = shared;
    this.round = round;
    this.preempting = preempting;
  }

  Outcome find(AskingJob job) {
    Outcome outcome = aloneOrPreempting(job);
    Asker first = job.members().get(0);
    boolean lacksVictims = outcome.reclaims.isEmpty() && (outcome.alone.isNeeded() || !outcome.withPreemption.isEmpty());
    if (!lacksVictims || !shared.args.savesWork() || first.queue().path().size() == 1) {
      return outcome;
    }
    ReclaimCheck check = round.check(first, job.demand(shared.queues));
    if (!mayOwnItsLeaf(first) || !borrowsFromAnotherDepartment(first.queue(), check)) {
      return outcome;
    }
    withSiblings = check;
    try {
      Outcome second = aloneOrPreempting(job);
      return second.reclaims.isEmpty() ? outcome : second;
    } finally {
      withSiblings = null;
    }
  }

  private Outcome aloneOrPreempting(AskingJob job) {
    boolean held = job.members().get(0).heldByOwnQueue();
    var search = new JobReclaim(shared, round, job);
    round.beginSearch();
    List<ReclaimChoice> found = held ? List.of() : search.findBest();
    Refusal alone = held || !found.isEmpty() ? Refusal.NOT_NEEDED : search.refusal();
    List<Refusal> withPreemption = new ArrayList<>();
    if (held || alone.isNeeded()) {
      round.beginSearch();
      found = preempting.find(job, withPreemption::add);
    }
    return new Outcome(found, alone, withPreemption);
  }

  private boolean mayOwnItsLeaf(Asker asker) {
    return asker.hasLowerPriorities(shared.queues)
        || !shared.limits.gangs().standingOf(asker.pod()).borrowing().contains(asker.queue().name());
  }

  private boolean borrowsFromAnotherDepartment(QueueShare leaf, ReclaimCheck check) {
    return shared.queues.placed().queuesWithPreemptible().flatMap(name -> Stream.ofNullable(shared.shares.byName().get(name)))
        .filter(other -> shared.shares.inSamePool(leaf, other) && !leaf.branchApartFrom(other).equals(leaf))
        .anyMatch(other -> check.isLoanFrom(other) && !check.isGuaranteed(other, ShareAmounts.ZERO));
  }

  boolean ignoresSiblings() {
    return withSiblings != null;
  }

  /** Returns false if the search has ignored the job's siblings, and the job would still borrow from one of its victims' queues. */
  boolean confirms(List<ReclaimChoice> reclaims) {
    ReclaimCheck check = withSiblings;
    List<PodInfo> victims = JobReclaim.victims(reclaims).toList();
    return check == null || round.without(victims, () -> victims.stream().flatMap(pod -> Stream.ofNullable(round.candidates().get(pod)))
        .noneMatch(victim -> check.isLoanFrom(victim.queue())));
  }
}
