package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.limits.LimitSearch;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.ArrayList;
import java.util.Collection;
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
 *
 * <p>An own victim that can simply start again frees no quota. If the small pods had room on a third node, the queue would soon use
 * six GPUs, and the other queue would reclaim in turn. So the job must be entitled to its reclaim with such victims running.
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
    if (lowest == null || !mayPreempt(job, lowest) || (job.isSingle() && refusedShapes.contains(round.shapeOf(lowest)))) {
      return List.of();
    }
    List<ReclaimChoice> best = Alternatives.best(queues, round, () -> attempt(job, lowest, onRefusal));
    if (best.isEmpty() && job.isSingle()) {
      refusedShapes.add(round.shapeOf(lowest));
    }
    return best;
  }

  private Alternatives.Attempt attempt(AskingJob job, Asker lowest, Consumer<Refusal> onRefusal) {
    LimitSearch own = ownVictims(job, lowest);
    List<PodInfo> most = own == null ? List.of() : own.mostVictims();
    if (own == null || most.isEmpty()) {
      return Alternatives.Attempt.HOPELESS;
    }
    round.spend(most.size() / 10);
    var search = new JobReclaim(shared, round, job);
    Alternatives.Attempt first = round.without(most, search::attempt);
    if (!first.succeeded()) {
      onRefusal.accept(search.refusal());
      return first;
    }
    if (JobReclaim.victims(first.reclaims()).findAny().isEmpty()) {
      return Alternatives.Attempt.HOPELESS;
    }
    Set<String> nodes = first.reclaims().stream().map(ReclaimChoice::node).collect(Collectors.toSet());
    List<PodInfo> preempted = own.fewestVictims(nodes, victims -> !reclaimWithout(victims, job).isEmpty(), round::isExhausted);
    List<ReclaimChoice> reclaims = new ArrayList<>(reclaimWithout(preempted, job));
    if (reclaims.isEmpty()) {
      return Alternatives.Attempt.HOPELESS;
    }
    boolean breaksBudget = shared.args.respectBudgets()
        && Stream.concat(preempted.stream(), JobReclaim.victims(reclaims)).anyMatch(round.newBudgetTest());
    boolean allowed = !breaksBudget && isEntitledAfterRestarts(job, lowest, preempted, reclaims);
    reclaims.set(0, reclaims.get(0).withPreempted(preempted));
    return new Alternatives.Attempt(reclaims, allowed);
  }

  /** Returns whether the job may take from the same queues, on the same ground, when the own victims that find room run again. */
  private boolean isEntitledAfterRestarts(AskingJob job, Asker asker, List<PodInfo> preempted, List<ReclaimChoice> reclaims) {
    QueueAmounts restarting =
        chargesOf(HeldRoom.of(asker.handle()).withoutTurns(() -> restarting(asker.handle(), preempted, reclaims)).stream());
    return restarting.isZero() || round.without(preempted, () -> {
      ReclaimCheck onPaper = round.check(asker, job.demand(queues));
      ReclaimCheck lasting = round.checkBeside(restarting, asker, job.demand(queues));
      return lasting.excess() == null && JobReclaim.victims(reclaims).map(pod -> requireNonNull(round.candidates().get(pod)).queue())
          .allMatch(giver -> lasting.mayTakeFrom(giver) && (!queues.savesWork() || lasting.isLoanFrom(giver) == onPaper.isLoanFrom(giver)));
    });
  }

  private QueueAmounts chargesOf(Stream<PodInfo> pods) {
    return VictimSet.charges(pods.flatMap(pod -> Stream.ofNullable(round.candidates().get(pod))));
  }

  /** Returns the preempted pods that a controller replaces, and whose jobs fit the nodes and limits beside the winner. */
  private List<PodInfo> restarting(Handle handle, List<PodInfo> preempted, List<ReclaimChoice> reclaims) {
    Collection<List<PodInfo>> jobs =
        round.losses().byJob(preempted.stream().filter(pod -> OwnerReferences.controllerOf(pod.pod()) != null).toList());
    List<PodInfo> gone = Stream.of(queues.ended().all(), queues.planned().leaving(), preempted, JobReclaim.victims(reclaims).toList())
        .flatMap(List::stream).toList();
    List<String> nodes = round.snapshot().nodes().stream().map(NodeInfo::name).toList();
    round.spend(preempted.size() * nodes.size() / 10);
    return jobs.isEmpty() ? List.of() : handle.planning().trial(trial -> {
      StartCheck.vacate(handle, trial, gone);
      reclaims.forEach(reclaim -> trial.place(reclaim.pod(), reclaim.node()));
      List<PodInfo> restarted = new ArrayList<>();
      for (List<PodInfo> victimJob : jobs) {
        if (victimJob.stream().allMatch(pod -> placeAnywhere(trial, pod.withNodeName(""), nodes))) {
          restarted.addAll(victimJob);
        } else {
          victimJob.forEach(trial::remove);
        }
      }
      return restarted;
    });
  }

  private static boolean placeAnywhere(Trial trial, PodInfo pod, List<String> nodes) {
    return trial.fits(pod, nodes).entrySet().stream()
        .anyMatch(node -> node.getValue().isSuccess() && trial.place(pod, node.getKey()).isSuccess());
  }

  /** A job that a bound holds preempts only with {@code preemptAtLimit}. */
  private boolean mayPreempt(AskingJob job, Asker lowest) {
    PodInfo pod = lowest.pod();
    return !lowest.isResize() && lowest.hasLowerPriorities(queues) && !pod.neverPreempts()
        && job.core().stream().anyMatch(member -> shared.backlog.hasTriedToPreempt(member.pod()))
        && (shared.limits.preemption().hasVictims(pod) || shared.limits.gangs().hold(pod, lowest.counted()) == null);
  }

  /** Returns the lower priorities of the queue, or {@code null} if the job would exceed its share even without them, or may not preempt. */
  private @Nullable LimitSearch ownVictims(AskingJob job, Asker lowest) {
    QueueAccounting accounting = queues.accounting();
    List<QueuePod> lower = queues.placed().below(lowest.queue().name(), queues.priority(lowest.pod())).toList();
    round.spend(lower.size() / 10);
    QueueAmounts change = lower.stream().map(pod -> accounting.demand(pod, pod.node())).reduce(QueueAmounts.ZERO, QueueAmounts::minus);
    if (round.checkBeside(change, lowest, job.demand(queues)).excess() != null) {
      return null;
    }
    VictimRules rules = lowest.handle().room().victimRules(EvictionCause.PREEMPTION, lowest.pod());
    if (rules.mayPreempt() instanceof PreemptionEligibility.NotEligible) {
      return null;
    }
    Predicate<PodInfo> overBudget = round.newBudgetTest();
    return new LimitSearch(lowest.handle(), shared.budgets, lowest.pod(), rules,
        pod -> !round.avoids(pod) && !shared.reclaims.failedToEvict(pod) && !(shared.args.respectBudgets() && overBudget.test(pod)));
  }

  private List<ReclaimChoice> reclaimWithout(List<PodInfo> preempted, AskingJob job) {
    round.spend(preempted.size() / 10);
    return round.without(preempted, () -> new JobReclaim(shared, round, job).find());
  }
}
