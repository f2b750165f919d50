package io.berth.queues.internal.limits;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.search.CheckpointSearch;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.CycleTrials;
import io.berth.queues.internal.search.IdleGpus;
import io.berth.queues.internal.search.Inventory;
import io.berth.queues.internal.search.PlanningTrials;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.RefusingPlugins;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.Trials;
import io.berth.queues.internal.search.VictimRule;
import io.berth.queues.internal.search.VictimSearch;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.resize.queues.NodePools;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.waiting.Remedy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Offers the lower priorities of a job's own queue to the {@link VictimSearch}, for {@code DefaultPreemption} and at a limit. */
public final class QueuePreemption implements QueueSearch {
  private final Handle handle;
  private final SchedulerServices services;
  private final SchedulerQueues queues;

  QueuePreemption(Handle handle, SchedulerServices services, SchedulerQueues queues) {
    this.handle = handle;
    this.services = services;
    this.queues = queues;
  }

  /** Returns the running pods of the member's queue that it may preempt now, or by the horizon. */
  public static List<PodInfo> possibleVictims(PodInfo member, Instant horizon, Handle handle, RefusingPlugins refusers, StepBudget steps) {
    VictimRules rules = SchedulerServices.of(handle).room.victimRulesAt(horizon, EvictionCause.PREEMPTION, member);
    Snapshot snapshot = handle.planning().currentSnapshot();
    int priority = rules.rankOf(member).priority();
    List<PodInfo> possible = SchedulerQueues.of(handle).ranks().lowerInQueueOf(member).stream().filter(pod -> {
      steps.spend(1);
      NodeInfo node = snapshot.node(pod.nodeName());
      return node != null && !pod.terminating() && !handle.room().isVictim(pod) && rules.rankOf(pod).priority() < priority
          && rules.mayEvict(pod, node) instanceof PreemptionEligibility.Eligible;
    }).toList();
    refusers.addRules(rules);
    return possible;
  }

  /** Searches in a task of its own. The job counts on the lower priorities of its queue that are leaving, however long they take. */
  Optional<Choice> find(WaitingJob job, PodInfo member, Instant horizon, @Nullable DisruptionBudgets budgets, StepBudget steps) {
    if (job.isHopeless(handle, steps)) {
      return Optional.empty();
    }
    Map<String, PodInfo> leaving = new LinkedHashMap<>();
    Remedies.leavingSoon(handle).forEach(pod -> leaving.put(pod.uid(), pod));
    queues.ranks().lowerInQueueOf(member).stream().filter(handle.room()::isLeaving).forEach(pod -> leaving.put(pod.uid(), pod));
    Inventory inventory = newInventory(member, handle.planning().currentSnapshot(), budgets, steps);
    var trials =
        new PlanningTrials(inventory, job, TrialView.PREEMPTING, List.copyOf(leaving.values()), newRefusers(), steps);
    return search(inventory, job, possibleVictims(member, horizon, handle, trials.refusers(), steps), trials, steps);
  }

  @Override
  public String queueOf(PodInfo pod) {
    return queues.job(pod).membership().queue();
  }

  /**
   * A replica that awaits its predecessor has its room already. An owner that may soon reclaim other room does not need the preemptor's
   * either, and taking it would make the preemptor's evictions vain.
   */
  @Override
  public boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor) {
    Limits limits = Limits.of(handle);
    return !queues.vacancies().awaitsPredecessor(pod) && limits.gangs().standingOf(pod).isOwnerAgainst(limits.gangs().standingOf(preemptor))
        && !limits.remedies().mayReclaimSoon(pod);
  }

  @Override
  public Optional<QueueSearch.Found> forPod(PodInfo pod, List<PodInfo> possible, QueueSearch.DryRuns dryRuns, DisruptionBudgets budgets) {
    StepBudget steps = StepBudget.ofTask(queues);
    Inventory inventory = newInventory(pod, handle.snapshot(), budgets, steps);
    return search(inventory, WaitingJob.ofPod(pod), possible, new CycleTrials(handle, pod, dryRuns, newRefusers(), steps), steps)
        .map(choice -> new QueueSearch.Found(choice.placed(), choice.victims(), List.of()));
  }

  @Override
  public void refusedWithoutVictims(PodInfo pod, List<Status> rejections) {
    var refusers = newRefusers();
    rejections.forEach(refusers::addFilter);
    retryAtEventsOf(refusers, List.of(pod));
  }

  /** The node pool is among the refusers if it keeps the job from a lower priority. A cycle sees only that such a node is full. */
  private void retryAtEventsOf(RefusingPlugins refusers, List<PodInfo> job) {
    PodInfo pod = job.get(0);
    NodePools pools = NodePools.of(queues.accounting());
    String queue = queues.job(pod).membership().queue();
    if (queues.nodePoolOf(pod) != null
        && queues.placed().below(queue, queues.priority(pod)).anyMatch(lower -> !pools.ofNode(lower.node()).equals(pools.ofQueue(queue)))) {
      refusers.addNodePool();
    }
    refusers.retryAtTheirEvents(job);
  }

  /** With {@code leastLostWork} an evicted job keeps its place, so a gang without possible victims takes no room of leaving pods either. */
  @Override
  public Optional<QueueSearch.Found> forGang(PodGroupState gang, List<PodInfo> members, List<PodInfo> possible,
      DisruptionBudgets budgets) {
    List<PodInfo> leaving = queues.planned().leaving();
    List<PodInfo> core = gang.neededWith(members.get(0));
    boolean hasGatedMember = gang.hasMinimum() && gang instanceof IndexedGroup indexed && core.stream().anyMatch(indexed::isGated);
    if (core.isEmpty() || hasGatedMember || (possible.isEmpty() && (queues.savesWork() || leaving.isEmpty()))) {
      return Optional.empty();
    }
    StepBudget steps = StepBudget.ofTask(queues);
    var job = WaitingJob.ofGang(gang, members, core);
    if (job.isHopeless(handle, steps)) {
      retryAtEventsOf(newRefusers(), members);
      return Optional.empty();
    }
    Inventory inventory = newInventory(job.head(), handle.planning().currentSnapshot(), budgets, steps);
    var trials = new PlanningTrials(inventory, job, TrialView.PREEMPTING, leaving, newRefusers(), steps);
    Optional<Choice> found = search(inventory, job, possible, trials, steps);
    if (found.isEmpty()) {
      services.retries.retryAfterFirmHolds(job.head());
    }
    return found.map(choice -> {
      Set<String> nodes = choice.placed().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
      List<PodInfo> here = leaving.stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
      boolean needsOthers = here.size() < leaving.size()
          && new PlanningTrials(inventory, job, TrialView.PREEMPTING, here, trials.refusers(), steps.forNextJob())
              .confirm(choice.placed(), choice.victims()).isEmpty();
      List<PodInfo> awaited = new ArrayList<>(needsOthers ? leaving : here);
      awaited.addAll(queues.ended().onNodesOf(choice.placed()));
      return new QueueSearch.Found(choice.placed(), choice.victims(), awaited);
    });
  }

  private Inventory newInventory(PodInfo member, Snapshot snapshot, @Nullable DisruptionBudgets budgets, StepBudget steps) {
    Handle profile = requireNonNullElse(queues.profileOf(member), handle);
    return new Inventory(profile, services, snapshot, budgets, DisruptionBudgets.Purpose.PREEMPTION, steps);
  }

  private Optional<Choice> search(Inventory inventory, WaitingJob job, List<PodInfo> possible, Trials trials, StepBudget steps) {
    var idle = new IdleGpus(inventory, job, Double.POSITIVE_INFINITY); // no share limits a preemption
    List<PricedUnit> units = CheckpointSearch.pricedWithinOneQueue(idle.addedTo(inventory.unitsWithin(possible)));
    VictimSearch.Result result = VictimSearch.find(inventory, job, units, VictimRule.PREEMPTION, trials, steps);
    if (result.gaveUp() && !handle.planning().isInTrial()) {
      queues.publisher().searchGaveUp(EvictionCause.PREEMPTION);
      job.pods().forEach(member -> services.refusals.record(member, Remedy.PREEMPTION, PreemptionRefusals.GAVE_UP));
    }
    if (result.choice() == null) {
      retryAtEventsOf(trials.refusers(), job.pods());
    }
    return Optional.ofNullable(result.choice());
  }

  private RefusingPlugins newRefusers() {
    return new RefusingPlugins(handle, services.rejectionKinds, services.awaitedEvents);
  }
}
