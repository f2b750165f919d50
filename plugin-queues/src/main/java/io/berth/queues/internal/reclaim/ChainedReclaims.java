package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.VictimSet;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Adds to the price of a victim what its replacement would at once reclaim in turn.
 *
 * <p>For example, queue a runs exactly its share, queue c runs more than its own, and an owner needs one node. If the owner took the youngest
 * job from a, that job would evict one of c. So it costs both losses, and the owner takes the job of c itself.
 */
final class ChainedReclaims {
  private final SharedFairShare shared;
  private final ReclaimableUnits givers;
  private final Map<QueueShare, List<PricedUnit>> offered;
  private final Map<Source, Optional<PricedUnit>> cheapest = new HashMap<>();
  /** The queues whose every unit has the addition in its price. */
  private final Set<String> pricedIn = new HashSet<>();
  private int comparisons;

  private record Source(QueueShare queue, boolean forLoan, QueueResource resource) {}

  ChainedReclaims(SharedFairShare shared, ReclaimableUnits givers, Map<QueueShare, List<PricedUnit>> offered) {
    this.shared = shared;
    this.givers = givers;
    this.offered = offered;
  }

  /** Returns the offered units of a queue at these prices. Its first unit stands for all in the question of what it may reclaim. */
  List<PricedUnit> priced(QueueShare queue) {
    List<PricedUnit> units = requireNonNull(offered.get(queue));
    PricedUnit first = units.get(0);
    PricedUnit next = nextVictimOf(first, level -> first.chargeByLevel().getOrDefault(level, QueueAmounts.ZERO)).orElse(null);
    if (next == null) {
      return units;
    }
    pricedIn.add(queue.name());
    return units.stream().map(unit -> unit.withLoss(unit.price().loss().plus(lossInTurn(unit, next)))).toList();
  }

  /** Returns the addition for the queues that only several victims together take so low that the smallest of them reclaims. */
  EvictionHarm furtherLoss(VictimSet victims) {
    Map<String, PricedUnit> smallest = new LinkedHashMap<>();
    for (PricedUnit unit : victims.units()) {
      QueueShare queue = givers.shareOf(unit.queue());
      if (offered.containsKey(queue) && !ReclaimCheck.isOrphan(queue) && !pricedIn.contains(unit.queue())) {
        smallest.merge(unit.queue(), unit, BinaryOperator.minBy(Comparator.comparingDouble(each -> each.size(scarceOf(unit)))));
      }
    }
    return smallest.values().stream().flatMap(unit -> nextVictimOf(unit, victims::takenFrom).map(next -> lossInTurn(unit, next)).stream())
        .reduce(EvictionHarm.NONE, EvictionHarm::plus);
  }

  /** Returns how many pairs of queues have been compared since the last call. That grows with the square of the queues. */
  int takeComparisons() {
    int count = comparisons;
    comparisons = 0;
    return count;
  }

  private static QueueResource scarceOf(PricedUnit unit) {
    return unit.size(QueueResource.GPU) > 0 ? QueueResource.GPU : QueueResource.CPU;
  }

  /** A victim that is larger than the next one is taken to evict several of its kind. */
  private static EvictionHarm lossInTurn(PricedUnit evicted, PricedUnit next) {
    QueueResource scarce = scarceOf(next);
    return evicted.size(scarce) == 0 ? EvictionHarm.NONE
        : next.price().loss().dividedBy(Math.min(1, next.size(scarce) / evicted.size(scarce)));
  }

  private Optional<PricedUnit> nextVictimOf(PricedUnit evicted, Function<String, QueueAmounts> taken) {
    QueueShare queue = givers.shareOf(evicted.queue());
    QueueResource scarce = scarceOf(evicted);
    PlannedUsage planned = shared.queues.planned();
    Function<String, QueueUsage> usage = name -> planned.of(name).minus(QueueUsage.placed(taken.apply(name), true));
    ReclaimCheck check = shared.shares.check(queue, evicted.charge(), true, shared.shares.inPoolOf(queue, usage), planned::reserved);
    if (check.excess() != null) {
      return Optional.empty();
    }
    comparisons += offered.size();
    return offered.keySet().stream().filter(check::mayTakeFrom).flatMap(other -> {
      boolean isLoan = check.isLoanFrom(other);
      return cheapest.computeIfAbsent(new Source(other, isLoan, scarce), this::cheapestOf).stream()
          .filter(next -> !isLoan || check.keepsShareWithout(other, ShareAmounts.of(next.charge())));
    }).min(Comparator.comparing(next -> next.priceForItsSize(scarce)));
  }

  /** The rule for loans costs more than a price, so it is asked only about a unit that would be the cheapest so far. */
  private Optional<PricedUnit> cheapestOf(Source source) {
    PricedUnit best = null;
    VictimPrice lowest = null;
    for (PricedUnit unit : requireNonNull(offered.get(source.queue))) {
      VictimPrice price = unit.size(source.resource) > 0 ? unit.priceForItsSize(source.resource) : null;
      if (price != null && (lowest == null || price.compareTo(lowest) < 0) && (!source.forLoan || givers.losesLittle(unit.firstPod()))) {
        best = unit;
        lowest = price;
      }
    }
    return Optional.ofNullable(best);
  }
}
