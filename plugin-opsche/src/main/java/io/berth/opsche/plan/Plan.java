package io.berth.opsche.plan;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Placements, moves and evictions that are carried out as one unit: first all victims leave, then the pods arrive. Immutable. */
public final class Plan {
  /** The plan that changes nothing. */
  public static final Plan EMPTY = new Plan(List.of(), SearchEnd.UNKNOWN);

  /** The reason why a solver has stopped searching. */
  public enum SearchEnd {
    /** No better plan exists. */
    PROOF,
    /** The solver found no further improvement, with time to spare. */
    NO_IMPROVEMENT,
    /** The time limit, or the number of steps that stands for it, was used up. */
    LIMIT,
    /** The solver does not say. */
    UNKNOWN
  }

  private final List<Step> steps;
  private final SearchEnd searchEnd;

  private Plan(List<Step> steps, SearchEnd searchEnd) {
    this.steps = steps;
    this.searchEnd = searchEnd;
  }

  /**
   * Returns the plan of these steps, whose order is the order of arrival.
   *
   * @throws IllegalArgumentException if a pod occurs twice
   */
  public static Plan of(List<Step> steps) {
    Set<String> seen = new HashSet<>();
    for (Step step : steps) {
      if (!seen.add(step.pod().uid())) {
        throw new IllegalArgumentException("pod " + step.pod() + " occurs twice in the plan");
      }
    }
    return new Plan(List.copyOf(steps), SearchEnd.UNKNOWN);
  }

  /** Returns a copy with the solver's statement that its problem has no better plan. For an empty plan: that there is no improvement. */
  public Plan asProvenOptimal() {
    return endedBy(SearchEnd.PROOF);
  }

  /** Returns a copy with the solver's statement of why it has stopped. */
  public Plan endedBy(SearchEnd value) {
    return value == searchEnd ? this : new Plan(steps, value);
  }

  /** Returns why the solver has stopped. */
  public SearchEnd searchEnd() {
    return searchEnd;
  }

  /** Returns whether the solver proved that no plan is better. Validation cannot check this. */
  public boolean isProvenOptimal() {
    return searchEnd == SearchEnd.PROOF;
  }

  /** Returns all steps. */
  public List<Step> steps() {
    return steps;
  }

  /** Returns whether the plan changes nothing. */
  public boolean isEmpty() {
    return steps.isEmpty();
  }

  /** Returns the steps for pending pods. */
  public List<Step> placements() {
    return steps.stream().filter(Step::isPlacement).toList();
  }

  /** Returns the steps for running pods that get another node. */
  public List<Step> moves() {
    return steps.stream().filter(Step::isMove).toList();
  }

  /** Returns the steps for running pods that get no other node. */
  public List<Step> evictions() {
    return steps.stream().filter(Step::isEviction).toList();
  }

  /** Returns moves and evictions in the order of eviction: lowest priority first, then by namespace and name. */
  public List<Step> victims() {
    Comparator<PodInfo> order = Comparator.comparingInt(PodInfo::priority).thenComparing(PodInfo::key);
    return steps.stream().filter(step -> !step.isPlacement()).sorted(Comparator.comparing(step -> step.pod().info(), order)).toList();
  }

  /** Returns placements and moves in the order of binding. */
  public List<Step> arrivals() {
    return steps.stream().filter(step -> !step.isEviction()).toList();
  }

  /** Returns the names of all source and destination nodes, sorted. */
  public Set<String> nodes() {
    return steps.stream()
        .flatMap(step -> Stream.of(step.from(), step.to()))
        .filter(node -> !node.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the destination of each standalone pod by UID, as a new map. */
  public Map<String, String> placeByName() {
    Map<String, String> nodes = new LinkedHashMap<>();
    arrivals().stream().filter(step -> ControllerRef.keyOf(step.pod().info()) == null)
        .forEach(step -> nodes.put(step.pod().uid(), step.to()));
    return nodes;
  }

  /** Returns the number of arrivals of controller-managed pods by {@linkplain ControllerRef#keyOf workload} and node, as new maps. */
  public Map<String, Map<String, Integer>> quotas() {
    Map<String, Map<String, Integer>> quotas = new TreeMap<>();
    for (Step step : arrivals()) {
      String workload = ControllerRef.keyOf(step.pod().info());
      if (workload != null) {
        quotas.computeIfAbsent(workload, key -> new TreeMap<>()).merge(step.to(), 1, Integer::sum);
      }
    }
    return quotas;
  }

  @Override
  public String toString() {
    return steps.toString();
  }
}
