package io.berth.queues.internal.search;

import io.berth.framework.disruption.Budget;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.SetMaps;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import io.berth.services.internal.victims.VictimUnit;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A changing set of units, with the sums that a {@link VictimRule} reads. Units may overlap, as a job and its spare pod do; each pod counts
 * once.
 */
public final class VictimSet {
  private final Inventory inventory;
  private final Set<PricedUnit> units = new LinkedHashSet<>();
  /** For each pod, the number of units that have it. */
  private final Map<PodInfo, Integer> pods = new HashMap<>();
  private final IdentityHashMap<VictimGroup, Set<PodInfo>> byGroup = new IdentityHashMap<>();
  private final Map<String, Level> levels = new HashMap<>();
  private final Map<String, Set<PodInfo>> podsByQueue = new LinkedHashMap<>();
  private final Map<Budget, Integer> disruptionsLeft = new HashMap<>();
  private int podsOverBudget;

  /** The victims below one queue. For each resource, it counts the units of each size. */
  private static final class Level {
    QueueAmounts taken = QueueAmounts.ZERO;
    QueueAmounts ofDeadPods = QueueAmounts.ZERO;
    final Map<QueueResource, NavigableMap<BigDecimal, Integer>> sizes = new EnumMap<>(QueueResource.class);

    NavigableMap<BigDecimal, Integer> sizesIn(QueueResource resource) {
      return sizes.computeIfAbsent(resource, _ -> new TreeMap<>(Map.of(BigDecimal.ZERO, 1)));
    }
  }

  public VictimSet(Inventory inventory) {
    this.inventory = inventory;
  }

  /** Adds a unit that is not in the set, and returns the pods that are new victims. */
  public List<RunningPod> add(PricedUnit unit) {
    units.add(unit);
    return change(unit, 1);
  }

  /** Removes a unit of the set, and returns the pods that are no victims any more. */
  public List<RunningPod> remove(PricedUnit unit) {
    units.remove(unit);
    return change(unit, -1);
  }

  private List<RunningPod> change(PricedUnit unit, int sign) {
    unit.coreByLevel().forEach((queue, charge) -> {
      for (QueueResource resource : QueueResource.values()) {
        count(level(queue).sizesIn(resource), charge.get(resource), sign);
      }
    });
    List<RunningPod> changed = new ArrayList<>(unit.pods().size());
    for (RunningPod pod : unit.pods()) {
      if (count(pods, pod.info(), sign) == Math.max(0, sign)) {
        changed.add(pod);
        chargeQueues(pod, sign);
        chargeBudgets(pod, sign);
        if (unit.unit().group().members().size() > 1) {
          file(byGroup, unit.unit().group(), pod.info(), sign);
        }
      }
    }
    return changed;
  }

  /** Changes a count, and returns it. A count of zero has no entry. */
  private static <K> int count(Map<K, Integer> counts, K key, int difference) {
    int count = counts.merge(key, difference, Integer::sum);
    if (count == 0) {
      counts.remove(key);
    }
    return count;
  }

  private void chargeQueues(RunningPod pod, int sign) {
    file(podsByQueue, pod.queue(), pod.info(), sign);
    for (String queue : pod.path()) {
      Level level = level(queue);
      if (pod.dead()) {
        level.ofDeadPods = sign > 0 ? level.ofDeadPods.plus(pod.charge()) : level.ofDeadPods.minus(pod.charge());
      } else {
        level.taken = sign > 0 ? level.taken.plus(pod.charge()) : level.taken.minus(pod.charge());
      }
    }
  }

  private void chargeBudgets(RunningPod pod, int sign) {
    podsOverBudget += pod.overBudget() ? sign : 0;
    for (Budget budget : pod.budgets()) {
      int before = disruptionsLeft.computeIfAbsent(budget, inventory::disruptionsLeft);
      int after = before - sign;
      disruptionsLeft.put(budget, after);
      podsOverBudget += Math.min(before, after) < 0 ? sign : 0;
    }
  }

  /** Adds or removes a pod. An empty set has no entry. */
  private static <K> void file(Map<K, Set<PodInfo>> index, K key, PodInfo pod, int sign) {
    if (sign > 0) {
      SetMaps.add(index, key, pod);
    } else {
      SetMaps.remove(index, key, pod);
    }
  }

  private Level level(String queue) {
    return levels.computeIfAbsent(queue, _ -> new Level());
  }

  public List<PricedUnit> units() {
    return List.copyOf(units);
  }

  /** Returns whether all pods of the unit are victims already. */
  boolean covers(PricedUnit unit) {
    if (pods.isEmpty()) {
      return false;
    }
    for (RunningPod pod : unit.pods()) {
      if (!pods.containsKey(pod.info())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the unit's job would lose more pods than it can spare, but not all. */
  boolean breaksJobOf(PricedUnit unit) {
    Set<PodInfo> lost = byGroup.get(unit.unit().group());
    return lost != null && !VictimUnit.mayLeaveTogether(inventory.handle, unit.unit().group(), lost);
  }

  /** Returns whether the unit is a spare part of a job that has no pod left. Only the job's own unit has the price and vetoes for that. */
  boolean endsJobByPart(PricedUnit unit) {
    VictimGroup job = unit.unit().group();
    return !unit.unit().endsJob() && byGroup.getOrDefault(job, Set.of()).size() == job.members().size();
  }

  /** Returns the queues that the victims name. */
  public Set<String> queues() {
    return podsByQueue.keySet();
  }

  public Set<PodInfo> podsIn(String queue) {
    return podsByQueue.getOrDefault(queue, Set.of());
  }

  /** Returns the room that the victims release under the limit and the quota of a queue. */
  public QueueAmounts releasedIn(String queue) {
    return takenFrom(queue).plus(level(queue).ofDeadPods);
  }

  /** Returns the part of that room by which the queue is judged as a victim. Pods on lost nodes have none. */
  public QueueAmounts takenFrom(String queue) {
    return level(queue).taken;
  }

  /** Returns the largest part of {@link #takenFrom} that leaves in one piece. */
  public BigDecimal largestIn(String queue, QueueResource resource) {
    return level(queue).sizesIn(resource).lastKey();
  }

  public int podsOverBudget() {
    return podsOverBudget;
  }

  /** Returns whether a victim that names this queue breaks a disruption budget. */
  public boolean breaksBudgetIn(String queue) {
    return podsOverBudget > 0 && units.stream().flatMap(unit -> unit.pods().stream()).filter(pod -> pod.queue().equals(queue))
        .anyMatch(pod -> pod.overBudget() || pod.budgets().stream().anyMatch(budget -> disruptionsLeft.getOrDefault(budget, 0) < 0));
  }

  VictimPrice price() {
    return priceOf(units, podsOverBudget);
  }

  /** Returns the price of the units, with the budgets that each of them would break alone. */
  static VictimPrice guessPriceOf(List<PricedUnit> units) {
    return priceOf(units, (int) units.stream().filter(unit -> unit.pods().get(0).overBudget()).count());
  }

  static VictimPrice priceOf(Collection<PricedUnit> units, int podsOverBudget) {
    var price = new VictimPrice(podsOverBudget, Integer.MIN_VALUE, EvictionHarm.NONE);
    for (PricedUnit unit : units) {
      price = price.plus(unit.price());
    }
    return price;
  }
}
