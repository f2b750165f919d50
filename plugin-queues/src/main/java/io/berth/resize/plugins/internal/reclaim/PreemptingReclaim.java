package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.limits.LimitSearch;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for a job that needs both a preemption in its own queue and a reclaim. The job first reclaims as if all lower priorities of
 * its queue had left. If that takes no victim from another queue, a preemption is enough, and is left to the plugins that preempt.
 * Otherwise as many pods of the own queue are spared as the reclaim can do without.
 *
 * <p>For example, a queue with a quota of 4 GPUs runs two small pods, and another queue has borrowed the other two GPUs. An urgent gang of
 * four may not reclaim, because its queue would then use six, and a preemption frees only two. It gets all four in one request.
 */
final class PreemptingReclaim {
  private final SharedFairShare shared;
  private final SchedulerQueues queues;
  private final ReclaimRound round;
  /** The single pods whose search has failed since the round's last reclaim. */
  private final Set<Object> refusedShapes = new HashSet<>();

  PreemptingReclaim(SharedFairShare shared, ReclaimRound round) {
    this.shared = shared;
    this.queues = shared.queues;
    this.round = round;
  }

  /** Must be called when the round has made a reclaim. */
  void forgetRefusals() {
    refusedShapes.clear();
  }

  /**
   * Returns a reclaim for each missing member, of which the first has the preempted pods too; or none. A job has its lowest priority.
   *
   * @param onRefusal is called if the job cannot reclaim even without all lower priorities of its queue
   */
  List<ReclaimChoice> find(AskingJob job, Consumer<Refusal> onRefusal) {
    Asker lowest = job.isComplete() ? Collections.min(job.core(), Comparator.comparingInt(asker -> queues.priority(asker.pod()))) : null;
    if (lowest == null || !mayPreempt(job, lowest) || (job.isSingle() && !refusedShapes.add(round.shapeOf(lowest)))) {
      return List.of();
    }
    LimitSearch own = ownVictims(job, lowest);
    List<PodInfo> most = own == null ? List.of() : own.mostVictims();
    if (own == null || most.isEmpty()) {
      return List.of();
    }
    round.spend(most.size() / 10);
    var search = new JobReclaim(shared, round, job);
    List<ReclaimChoice> first = round.without(most, search::find);
    if (first.isEmpty()) {
      onRefusal.accept(search.refusal());
    }
    if (JobReclaim.victims(first).findAny().isEmpty()) {
      return List.of();
    }
    Set<String> nodes = first.stream().map(ReclaimChoice::node).collect(Collectors.toSet());
    List<PodInfo> preempted = own.fewestVictims(nodes, victims -> !reclaimWithout(victims, job).isEmpty(), round::isExhausted);
    List<ReclaimChoice> reclaims = new ArrayList<>(reclaimWithout(preempted, job));
    boolean breaksBudget = shared.args.respectBudgets()
        && Stream.concat(preempted.stream(), JobReclaim.victims(reclaims)).anyMatch(round.newBudgetTest());
    if (reclaims.isEmpty() || breaksBudget) {
      return List.of();
    }
    reclaims.set(0, reclaims.get(0).withPreempted(preempted));
    return reclaims;
  }

  /** A job that a bound holds preempts only with {@code preemptAtLimit}. */
  private boolean mayPreempt(AskingJob job, Asker lowest) {
    PodInfo pod = lowest.pod();
    return !lowest.isResize() && queues.placed().hasBelow(lowest.queue().name(), queues.priority(pod)) && !pod.neverPreempts()
        && job.core().stream().anyMatch(member -> shared.backlog.hasTriedToPreempt(member.pod()))
        && (shared.limits.preemption().hasVictims(pod) || shared.limits.gangs().hold(pod, lowest.counted()) == null);
  }

  /** Returns the lower priorities of the queue, or {@code null} if the job would exceed its share even without them, or may not preempt. */
  private @Nullable LimitSearch ownVictims(AskingJob job, Asker lowest) {
    QueueAccounting accounting = queues.accounting();
    List<QueuePod> lower = queues.placed().below(lowest.queue().name(), queues.priority(lowest.pod())).toList();
    round.spend(lower.size() / 10);
    QueueAmounts growth = lower.stream().map(pod -> accounting.demand(pod, pod.node())).reduce(job.demand(queues), QueueAmounts::minus);
    if (round.check(lowest, growth).excess() != null) {
      return null;
    }
    VictimRules rules = lowest.handle().room().victimRules(EvictionCause.PREEMPTION, lowest.pod());
    if (rules.mayPreempt() instanceof PreemptionEligibility.NotEligible) {
      return null;
    }
    Predicate<PodInfo> overBudget = round.newBudgetTest();
    return new LimitSearch(lowest.handle(), shared.budgets, lowest.pod(), rules, queues.lowerInQueueOf(lowest.pod()).stream()
        .filter(pod -> !shared.reclaims.failedToEvict(pod) && !(shared.args.respectBudgets() && overBudget.test(pod))).toList());
  }

  private List<ReclaimChoice> reclaimWithout(List<PodInfo> preempted, AskingJob job) {
    round.spend(preempted.size() / 10);
    return round.without(preempted, () -> new JobReclaim(shared, round, job).find());
  }
}
