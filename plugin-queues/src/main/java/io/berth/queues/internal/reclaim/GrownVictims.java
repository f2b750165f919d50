package io.berth.queues.internal.reclaim;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.queues.internal.accounting.GrownPods;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.VictimRule;
import io.berth.queues.internal.search.VictimSet;
import io.berth.resize.queues.QueueResource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rule by which a replica takes back the room that {@link GrownPods} have got from the kubelet. The shares of their queues and their
 * minimum run times do not matter: the room was the replica's, and such a victim loses no work and returns at its old size.
 */
final class GrownVictims implements VictimRule {
  private static final String REASON = "its resize has taken the room of the replica that this pod replaces";

  private final SharedFairShare shared;
  private final ReclaimableUnits givers;
  private final AskingJob job;

  GrownVictims(SharedFairShare shared, ReclaimableUnits givers, AskingJob job) {
    this.shared = shared;
    this.givers = givers;
    this.job = job;
  }

  /** Returns the preemptible servers without GPUs and outside gangs that have grown into the job's room. */
  List<PricedUnit> units() {
    List<PodInfo> servers =
        job.core().stream().flatMap(member -> givers.takers.from(member).stream()).distinct().filter(this::isExpendable).toList();
    return servers.isEmpty() ? List.of()
        : givers.inventory.unitsWithin(servers).stream().filter(unit -> unit.pods().size() == 1 && unit.size(QueueResource.GPU) == 0)
            .toList();
  }

  private boolean isExpendable(PodInfo pod) {
    SchedulerQueues queues = shared.queues;
    boolean isPreemptible = queues.usesQueues(pod) ? queues.job(pod).membership().preemptible()
        : queues.withoutQueue().isPreemptible(pod) && !queues.withoutQueue().borrows(pod);
    PodGroupState group = job.handle().podGroups().of(pod);
    boolean isInGang = group != null && (group.root().minPods() > 1 || !group.root().children().isEmpty());
    return isPreemptible && LongRunning.isPlainServer(pod) && !isInGang;
  }

  /** A pod that has evicted others for its resize stays, or they would have gone for nothing. */
  @Override
  public boolean mayEvict(PricedUnit unit) {
    PodInfo pod = unit.firstPod();
    NodeInfo node = givers.inventory.snapshot().node(pod.nodeName());
    Reservation own = job.handle().room().reservationOf(pod);
    return node != null && (own == null || own.request().victims().isEmpty()) && !shared.reclaims.failedToEvict(pod)
        && job.rulesOf(job.head()).mayEvict(pod, node) instanceof PreemptionEligibility.Eligible;
  }

  @Override
  public boolean mayGive(VictimSet victims, PricedUnit added) {
    return !shared.args.respectBudgets() || victims.podsOverBudget() == 0;
  }

  /** Returns each member's part of a choice. */
  List<ReclaimChoice> explain(Choice choice) {
    Map<PricedUnit, List<ReclaimChoice.Victim>> explained = new LinkedHashMap<>();
    for (PricedUnit unit : choice.units()) {
      String queue = shared.queues.usesQueues(unit.firstPod()) ? unit.queue() : ReclaimCheck.UNLABELLED.name();
      explained.put(unit, unit.pods().stream().map(pod -> new ReclaimChoice.Victim(pod.info(), queue, REASON, false)).toList());
    }
    return ReclaimChoice.divide(choice, job, explained);
  }
}
