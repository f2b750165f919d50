package io.berth.queues.internal.search;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The units among which one search chooses, with their rule. The rule is asked about a unit only when the search reaches it. */
final class Offer {
  final Inventory inventory;
  final VictimRule rule;
  final JobNeeds needs;
  private final List<PricedUnit> units;
  private final Map<PricedUnit, Boolean> evictable;
  private final StepBudget steps;
  private @Nullable Map<String, List<PricedUnit>> byNode;
  private @Nullable List<PricedUnit> helpingAnywhere;
  private @Nullable Map<String, Double> surpluses;

  Offer(Inventory inventory, List<PricedUnit> units, VictimRule rule, JobNeeds needs, StepBudget steps) {
    this(inventory, units, rule, needs, new HashMap<>(), steps);
    steps.read(units.size());
  }

  private Offer(Inventory inventory, List<PricedUnit> units, VictimRule rule, JobNeeds needs, Map<PricedUnit, Boolean> evictable,
      StepBudget steps) {
    this.inventory = inventory;
    this.units = units;
    this.rule = rule;
    this.needs = needs;
    this.evictable = evictable;
    this.steps = steps;
  }

  /**
   * Returns the offer without the units that cannot make a place for these members, as far as amounts decide. For example, a pod without
   * GPUs is of no use on a node that lacks only GPUs. Such pods are the cheapest, so a search would otherwise try them first, and in all
   * their combinations.
   */
  Offer withoutUselessUnits(List<JobNeeds.Kind> kinds) {
    Map<String, List<ResourceName>> lackingByNode = new HashMap<>();
    Function<String, List<ResourceName>> lackingOn = name -> {
      NodeInfo node = inventory.snapshot.node(name);
      return node == null ? List.of() : needs.mayBeLackingOn(node, kinds);
    };
    List<PricedUnit> useful = new ArrayList<>();
    for (PricedUnit unit : units) {
      if (unit.size(needs.scarce()) > 0 || helpsAnywhere(unit) || freesAny(unit, lackingByNode, lackingOn)) {
        useful.add(unit);
      }
    }
    steps.spend(units.size() - useful.size()); // the caller has listed and priced each of them for this job
    return useful.size() == units.size() ? this : new Offer(inventory, useful, rule, needs, evictable, steps);
  }

  private static boolean freesAny(PricedUnit unit, Map<String, List<ResourceName>> known, Function<String, List<ResourceName>> lackingOn) {
    for (RunningPod pod : unit.pods()) {
      if (!pod.gpus().isEmpty()) {
        return true;
      }
      for (ResourceName resource : known.computeIfAbsent(pod.info().nodeName(), lackingOn)) {
        if (pod.info().resources().onNode().get(resource) > 0) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns all units, also those that the rule may yet refuse. */
  List<PricedUnit> unchecked() {
    return units;
  }

  /** Returns the units with a pod on the node, also those that the rule may yet refuse. */
  List<PricedUnit> uncheckedOn(String node) {
    if (byNode == null) {
      byNode = new HashMap<>();
      for (PricedUnit unit : units) {
        for (String name : unit.nodes()) {
          byNode.computeIfAbsent(name, _ -> new ArrayList<>()).add(unit);
        }
      }
    }
    return byNode.getOrDefault(node, List.of());
  }

  List<PricedUnit> on(String node) {
    return uncheckedOn(node).stream().filter(this::mayEvict).toList();
  }

  List<PricedUnit> on(Collection<String> nodes) {
    return nodes.stream().flatMap(node -> on(node).stream()).distinct().toList();
  }

  List<PricedUnit> where(Predicate<PricedUnit> test) {
    steps.read(units.size());
    return units.stream().filter(test).filter(this::mayEvict).toList();
  }

  /** Returns whether the unit can help from any node, because it eases a limit or frees quota. */
  boolean helpsAnywhere(PricedUnit unit) {
    for (JobNeeds.Excess excess : needs.excesses()) {
      if (excess.isEasedBy(unit)) {
        return true;
      }
    }
    return rule.freesQuota(unit);
  }

  private boolean mayEvict(PricedUnit unit) {
    return evictable.computeIfAbsent(unit, _ -> {
      steps.spend(unit.pods().size());
      return rule.mayEvict(unit) && (unit.nodes().size() == 1 || mayGoAlone(unit));
    });
  }

  /** Otherwise a large unit would be added and refused once for each of its nodes. */
  private boolean mayGoAlone(PricedUnit unit) {
    var alone = new VictimSet(inventory);
    alone.add(unit);
    return rule.mayGive(alone, unit);
  }

  List<PricedUnit> helpingAnywhere() {
    if (helpingAnywhere == null) {
      helpingAnywhere = where(this::helpsAnywhere);
    }
    return helpingAnywhere;
  }

  /** Returns whether the job would fit the limits of its queues if all units left. */
  boolean canEaseLimits() {
    var all = new VictimSet(inventory);
    for (JobNeeds.Excess excess : needs.excesses()) {
      where(excess::isEasedBy).stream().takeWhile(unit -> !excess.isCoveredBy(all)).filter(unit -> !all.covers(unit)).forEach(all::add);
    }
    steps.spend(all.units().size());
    return needs.excesses().stream().allMatch(excess -> excess.isCoveredBy(all));
  }

  /** Returns the most GPUs beyond its least demand that the job's limits would allow if all units left. It is empty without a limit. */
  Optional<BigDecimal> mostSurcharge() {
    steps.read(units.size() * needs.gpusLeftByQueue().size());
    return needs.gpusLeftByQueue().entrySet().stream().map(left -> left.getValue().add(gpusOfUnitsIn(left.getKey())))
        .min(BigDecimal::compareTo);
  }

  private BigDecimal gpusOfUnitsIn(String queue) {
    return units.stream().map(unit -> unit.chargeByLevel().getOrDefault(queue, QueueAmounts.ZERO).get(QueueResource.GPU))
        .reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  /** Returns how much of the scarce resource each queue can give, if it gives its smallest units first. */
  Map<String, Double> surpluses() {
    if (surpluses == null) {
      Map<String, Double> found = new HashMap<>();
      where(any -> true).stream().collect(Collectors.groupingBy(PricedUnit::queue, LinkedHashMap::new, Collectors.toList()))
          .forEach((queue, own) -> found.put(queue, surplusOf(queue, own)));
      surpluses = found;
    }
    return surpluses;
  }

  private double surplusOf(String queue, List<PricedUnit> own) {
    var victims = new VictimSet(inventory);
    for (PricedUnit unit : own.stream().sorted(Comparator.comparingDouble(each -> each.size(needs.scarce()))).toList()) {
      steps.spend(unit.pods().size());
      victims.add(unit);
      if (!rule.mayGive(victims, unit)) {
        victims.remove(unit);
      }
    }
    return victims.takenFrom(queue).get(needs.scarce()).doubleValue();
  }

  /** Returns the most that all queues can give. If its units differ, a queue may overshoot by the largest. */
  double mostThatQueuesCanGive() {
    Map<String, DoubleSummaryStatistics> sizes = where(any -> true).stream()
        .collect(Collectors.groupingBy(PricedUnit::queue, TreeMap::new, Collectors.summarizingDouble(unit -> unit.size(needs.scarce()))));
    double most = 0;
    for (Map.Entry<String, DoubleSummaryStatistics> queue : sizes.entrySet()) {
      DoubleSummaryStatistics own = queue.getValue();
      most += surpluses().getOrDefault(queue.getKey(), 0.0) + (own.getMax() > own.getMin() ? own.getMax() : 0);
    }
    return most;
  }
}
