package io.berth.preemption;

import io.berth.framework.model.PodInfo;
import io.berth.preemption.Attempt.Unit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The order of nodes for the members of a preempting group, by all possible victims on each, needed or not. Fewer budget violations come
 * first, then lower priorities and fewer pods of each, then smaller units. Units on a node that an earlier member has taken do not count.
 *
 * <p>Source: pkg/scheduler/framework/preemption/manager.go (CompareVictimSets) and podgrouppreemption_state.go, v1.38.0-rc.0.
 */
final class VictimRanking {
  private static final long[] FREE = {};

  private final Set<String> overBudget;
  private final Attempt attempt;
  private final Map<String, List<Unit>> unitsOn = new HashMap<>();
  private final Map<String, List<Unit>> spanningUnitsOn = new HashMap<>();
  private final Map<String, long[]> costs = new HashMap<>();

  /**
   * Ranks the nodes of these units.
   *
   * @param overBudget the UIDs of the pods whose eviction violates a budget
   */
  VictimRanking(List<Unit> units, Set<String> overBudget, Attempt attempt) {
    this.overBudget = overBudget;
    this.attempt = attempt;
    for (Unit unit : units.stream().sorted(attempt::compareImportance).toList()) {
      List<String> nodes = unit.pods().stream().map(PodInfo::nodeName).distinct().toList();
      for (String node : nodes) {
        unitsOn.computeIfAbsent(node, _ -> new ArrayList<>()).add(unit);
        if (nodes.size() > 1) {
          spanningUnitsOn.computeIfAbsent(node, _ -> new ArrayList<>()).add(unit);
        }
      }
    }
    unitsOn.forEach((node, here) -> costs.put(node, cost(here)));
  }

  /** Returns the order of node names after earlier members have taken these nodes. */
  Comparator<String> order(Set<String> taken) {
    Set<Unit> condemned = Collections.newSetFromMap(new IdentityHashMap<>());
    Map<String, long[]> lowered = new HashMap<>();
    for (String node : taken) {
      lowered.put(node, FREE);
      condemned.addAll(spanningUnitsOn.getOrDefault(node, List.of()));
    }
    condemned.forEach(unit -> unit.pods().forEach(pod -> lowered.computeIfAbsent(pod.nodeName(),
        node -> cost(unitsOn.getOrDefault(node, List.of()).stream().filter(other -> !condemned.contains(other)).toList()))));
    return Comparator.comparing(node -> lowered.getOrDefault(node, costs.getOrDefault(node, FREE)), Arrays::compare);
  }

  /** Returns numbers that compare in lexicographic order. */
  private long[] cost(List<Unit> units) {
    if (units.isEmpty()) {
      return FREE;
    }
    Map<Integer, Integer> podsByPriority = new TreeMap<>(Comparator.reverseOrder());
    units.forEach(unit -> podsByPriority.merge(attempt.rules.rankOf(unit.pods().get(0)).priority(), unit.pods().size(), Integer::sum));
    LongStream.Builder cost = LongStream.builder();
    cost.add(units.stream().flatMap(unit -> unit.pods().stream()).filter(pod -> overBudget.contains(pod.uid())).count());
    podsByPriority.forEach((priority, pods) -> cost.add(priority).add(pods));
    cost.add(Long.MIN_VALUE); // below any further priority
    units.forEach(unit -> cost.add(unit.level()).add(unit.pods().size()));
    return cost.build().toArray();
  }
}
