package io.berth.queues.internal.reclaim;

import io.berth.framework.FeatureGates;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.RunningPod;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.SpreadWinners;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The most quota that a job can free by preempting in its own queue. A victim that {@linkplain RestartingVictims starts again} frees none,
 * and one that is replaced can start again in its own place, unless the job takes its node.
 *
 * <p>For example, a queue with a quota of 32 GPUs runs Jobs of 70 GPUs, and a gang asks for four nodes of eight. It displaces at most 32
 * GPUs, so it remains a borrower. Without this bound, its search would spend its whole budget on choices that fail in their last trial.
 */
final class FreedQuota {
  /** With so few running pods, a search tries all choices. It then also finds those in which one victim takes another's place. */
  private static final int FEW_PODS = 48;

  private FreedQuota() {}

  static QueueAmounts atMost(AskingJob job, List<PricedUnit> own, Snapshot snapshot, SchedulerQueues queues) {
    QueueAmounts all = chargeOf(own);
    if (own.isEmpty() || queues.placed().size() <= FEW_PODS || mayKeepVictimsFromOtherNodes(job, queues)) {
      return all;
    }
    List<PricedUnit> notRestarting = new ArrayList<>();
    Map<String, List<PricedUnit>> byNode = new HashMap<>();
    for (PricedUnit unit : own) {
      if (startsAgainInPlace(unit, snapshot, queues.featureGates())) {
        unit.nodes().forEach(node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(unit));
      } else {
        notRestarting.add(unit);
      }
    }
    QueueAmounts anywhere = chargeOf(notRestarting);
    List<QueueAmounts> ofNodes = byNode.values().stream().map(FreedQuota::chargeOf).toList();
    Function<QueueResource, BigDecimal> most = resource -> ofNodes.stream().map(amounts -> amounts.get(resource))
        .sorted(Comparator.reverseOrder()).limit(job.missing()).reduce(anywhere.get(resource), BigDecimal::add).min(all.get(resource));
    return QueueAmounts.of(most.apply(QueueResource.CPU).longValue(), most.apply(QueueResource.MEMORY).longValue())
        .plusGpus(most.apply(QueueResource.GPU));
  }

  static QueueAmounts chargeOf(List<PricedUnit> units) {
    return units.stream().flatMap(unit -> unit.pods().stream()).distinct().map(RunningPod::charge).reduce(QueueAmounts.ZERO,
        QueueAmounts::plus);
  }

  /** A job keeps its victims from starting again if it takes the last room under a limit, or by its rules about other pods. */
  private static boolean mayKeepVictimsFromOtherNodes(AskingJob job, SchedulerQueues queues) {
    List<QueuePod> core = job.core().stream().limit(job.missing()).flatMap(pod -> Stream.ofNullable(queues.counted(pod))).toList();
    return job.blockedByOwnQueue() || queues.planned().newCapacityCheck().blockOfAll(core) != null
        || job.core().stream().anyMatch(FreedQuota::hasRulesAboutPods);
  }

  private static boolean startsAgainInPlace(PricedUnit unit, Snapshot snapshot, FeatureGates gates) {
    return unit.isReplaced() && unit.pods().stream().map(RunningPod::info).allMatch(pod -> {
      NodeInfo node = snapshot.node(pod.nodeName());
      return node != null && !node.unschedulable() && NodeNeeds.of(pod).areAllowedOn(node, gates) && !hasRulesAboutPods(pod);
    });
  }

  private static boolean hasRulesAboutPods(PodInfo pod) {
    return pod.hasRequiredAntiAffinity() || !pod.requiredAffinityTerms().isEmpty()
        || SpreadWinners.hardConstraints(pod).findAny().isPresent();
  }
}
