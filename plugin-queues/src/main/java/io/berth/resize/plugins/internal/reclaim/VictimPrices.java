package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.disruption.internal.Loss;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@link Loss} of the victims of one pending pod. A victim's price includes the rest of its job, if that must leave with it.
 *
 * <p>A gang that makes room for several members of the asking gang is paid for by each of them in part. For example, two members need a node
 * each. A gang of two nodes that loses 30 GPU-hours costs 15 for the first member, and so comes before two single jobs that lose 20 each.
 */
final class VictimPrices {
  private final SchedulerQueues queues;
  private final ReclaimRound round;
  private final ReclaimRules rules;
  private final VictimSet none;
  private final QueueResource scarce;
  private final BigDecimal wanted;
  /** By UID; empty for a pod that the rules do not allow. */
  private final Map<String, Optional<Loss>> prices = new HashMap<>();

  VictimPrices(SchedulerQueues queues, ReclaimRound round, ReclaimRules rules, Asker asker) {
    this.queues = queues;
    this.round = round;
    this.rules = rules;
    QueueAmounts demand = asker.demand(queues, "");
    none = VictimSet.empty(round.checkOfJob(asker, demand));
    scarce = demand.get(QueueResource.GPU).signum() > 0 ? QueueResource.GPU : QueueResource.CPU;
    wanted = demand.get(scarce);
  }

  /** Returns whether the rules allow the pod as the first victim. Later they are only stricter. */
  boolean isAllowed(Candidate pod) {
    return price(pod).isPresent();
  }

  /** Returns the number of pods that have been priced. */
  int count() {
    return prices.size();
  }

  /** Returns the two orders to try on a node. The cheapest pods suit a small need, and the cheapest for their size suit a large one. */
  List<Comparator<Candidate>> orders() {
    Comparator<Candidate> byPriority = Comparator.comparingInt(pod -> queues.priority(pod.pod()));
    return List.of(
        byPriority.thenComparing(pod -> price(pod).orElseThrow()),
        byPriority.thenComparing(this::priceForItsSize));
  }

  private Loss priceForItsSize(Candidate pod) {
    double size = pod.charge().get(scarce).doubleValue();
    return size == 0 ? Loss.NONE : price(pod).orElseThrow().dividedBy(size);
  }

  private Optional<Loss> price(Candidate pod) {
    return prices.computeIfAbsent(pod.pod().uid(), uid -> Optional.ofNullable(rules.take(none, pod)).map(this::of));
  }

  Loss of(VictimSet victims) {
    return victims.picks().stream().map(this::of).reduce(Loss.NONE, Loss::plus);
  }

  private Loss of(VictimSet.Pick pick) {
    long placesFreed = pick.pods().stream().filter(pod -> pod.charge().get(scarce).compareTo(wanted) >= 0).count();
    return round.losses().of(pick.pods().stream().map(Candidate::pod).toList())
        .dividedBy((double) Math.max(1, Math.min(placesFreed, round.membersWithoutRoom())));
  }
}
