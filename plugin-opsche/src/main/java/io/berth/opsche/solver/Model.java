package io.berth.opsche.solver;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.opsche.internal.RoomEstimate;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Refusal;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Constraints;
import io.berth.opsche.snapshot.PodDevices.Demand;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A problem as arrays. Pods and nodes are indexes into the snapshot's lists. Amounts have one column for each resource in use, and one
 * for the sum of device shares, which rules out most nodes before single devices are looked at.
 */
final class Model {
  /** The position of a pod that has no node. */
  static final int NOWHERE = -1;

  static final int NO_BUDGET = -1;
  static final int NO_OUTAGE = -1;

  private static final int DEVICE_COLUMN = 0;
  private static final int PODS_COLUMN = 1;
  /** Amounts are capped so that sums cannot overflow; validation uses the exact values. */
  private static final long MAX_AMOUNT = 1L << 50;

  final Problem problem;
  final List<SnapshotPod> pods;
  final List<SnapshotNode> nodes;
  final RuleIndex rules;
  final int columns;
  /** The node of each pod in the snapshot. */
  final int[] home;
  /** The rank of each pod's priority; 0 is the lowest. */
  final int[] tier;
  final int tiers;
  final int[] budget;
  /** The index of each pod's {@linkplain io.berth.opsche.snapshot.PlanSnapshot#outageSets outage set}. */
  final int[] outageSet;
  final List<List<SnapshotPod>> outageSets;
  /** The outage sets whose pods are all on one node. */
  final BitSet setsOnOneNode = new BitSet();
  final long[][] requests;
  final long[][] holds;
  final long[][] capacity;
  /** The nodes that the goal names, which receive no pod. */
  final BitSet excludedNodes = new BitSet();

  /** The refusal of each pending pod that has one. */
  final Map<Integer, Protection> protections = new HashMap<>();

  private final Protection none = new Protection(false);
  private final Protection fromAnyPod = new Protection(false);
  private final Constraints constraints;
  private final Map<Integer, Map<Integer, List<int[]>>> cuts = new HashMap<>();
  private final Map<List<Object>, Shape> shapes = new HashMap<>();
  private final Map<List<Object>, Integer> families = new HashMap<>();
  private final Map<List<Demand>, Boolean> inclusions = new HashMap<>();
  private final Shape[] shapeOfPod;
  private final long[] largest;
  private final double[] weights;
  private final long[] disruptionCosts;

  /** A {@link Refusal} by pod index. Compared by identity. */
  static final class Protection {
    final BitSet notMoved = new BitSet();
    final BitSet notEvicted = new BitSet();
    final boolean everywhere;

    Protection(boolean everywhere) {
      this.everywhere = everywhere;
    }
  }

  /** The class of pods that fit in exactly the same places; compared by identity. */
  static final class Shape {
    final BitSet allowedNodes;
    /** The number of the shape's constraints apart from amounts. */
    private final int family;

    Shape(BitSet allowedNodes, int family) {
      this.allowedNodes = allowedNodes;
      this.family = family;
    }
  }

  Model(Problem problem) {
    this.problem = problem;
    pods = problem.snapshot().pods();
    nodes = problem.snapshot().nodes();
    constraints = new Constraints(problem.snapshot());
    rules = new RuleIndex(constraints.rules(), pods.size());
    shapeOfPod = new Shape[pods.size()];
    Map<String, Integer> nodeIndex = index(nodes.stream().map(SnapshotNode::name));
    Map<String, Integer> budgetIndex = index(problem.snapshot().budgets().keySet().stream());
    Map<Integer, Integer> tierIndex = index(pods.stream().map(pod -> pod.info().priority()).distinct().sorted());
    home = pods.stream().mapToInt(pod -> nodeIndex.getOrDefault(pod.node(), NOWHERE)).toArray();
    budget = pods.stream().mapToInt(pod -> budgetIndex.getOrDefault(pod.budget(), NO_BUDGET)).toArray();
    tier = pods.stream().mapToInt(pod -> tierIndex.getOrDefault(pod.info().priority(), 0)).toArray();
    tiers = tierIndex.size();
    disruptionCosts = new long[pods.size()];
    Arrays.setAll(disruptionCosts, pod -> pods.get(pod).moveCost() * weightOfTier(pod));
    outageSets = problem.snapshot().outageSets();
    outageSet = indexOutageSets();
    List<ResourceName> resources = requestedResources(pods);
    columns = resources.size() + 1;
    requests = pods.stream().map(pod -> row(resources, pod.requests(), RoomEstimate.leastShares(pod))).toArray(long[][]::new);
    holds = pods.stream().map(pod -> row(resources, pod.holds(), RoomEstimate.heldShares(pod))).toArray(long[][]::new);
    capacity = nodes.stream().map(node -> row(resources, node.allocatable(), RoomEstimate.availableShares(node))).toArray(long[][]::new);
    IntStream.range(0, nodes.size()).filter(node -> problem.goal().nodes().contains(nodes.get(node).name())).forEach(excludedNodes::set);
    largest = IntStream.range(0, columns)
        .mapToLong(column -> Arrays.stream(capacity).mapToLong(node -> node[column]).max().orElse(0))
        .toArray();
    weights = IntStream.range(0, columns)
        .mapToDouble(column -> column == PODS_COLUMN || largest[column] <= 0 ? 0 : 1.0 / largest[column])
        .toArray();
    if (!problem.cuts().isEmpty()) {
      indexCuts(nodeIndex);
    }
    if (!problem.refusals().isEmpty()) {
      indexRefusals();
    }
  }

  private int[] indexOutageSets() {
    Map<SnapshotPod, Integer> setOfPod = new HashMap<>();
    for (int set = 0; set < outageSets.size(); set++) {
      List<SnapshotPod> ready = outageSets.get(set);
      setsOnOneNode.set(set, ready.stream().allMatch(pod -> pod.node().equals(ready.get(0).node())));
      for (SnapshotPod pod : ready) {
        setOfPod.put(pod, set);
      }
    }
    return pods.stream().mapToInt(pod -> setOfPod.getOrDefault(pod, NO_OUTAGE)).toArray();
  }

  private void indexRefusals() {
    Map<String, Integer> podIndex = index(pods.stream().map(SnapshotPod::uid));
    for (Refusal refusal : problem.refusals()) {
      var protection = new Protection(refusal.everywhere());
      refusal.notMoved().stream().map(podIndex::get).filter(Objects::nonNull).forEach(protection.notMoved::set);
      refusal.notEvicted().stream().map(podIndex::get).filter(Objects::nonNull).forEach(protection.notEvicted::set);
      refusal.pods().stream().map(podIndex::get).filter(Objects::nonNull).forEach(pod -> protections.put(pod, protection));
      if (problem.goal().equals(Goal.PLACE_PENDING)) {
        fromAnyPod.notMoved.or(protection.notMoved);
        fromAnyPod.notEvicted.or(protection.notEvicted);
      }
    }
  }

  /** Returns the pods that must not make room for this one. A victim that seeks a node may serve any of the pending pods. */
  Protection protectedFrom(int pod) {
    return home[pod] == NOWHERE ? protections.getOrDefault(pod, none) : fromAnyPod;
  }

  private void indexCuts(Map<String, Integer> nodeIndex) {
    Map<String, Integer> podIndex = index(pods.stream().map(SnapshotPod::uid));
    for (Cut cut : problem.cuts()) { // cuts come from a fresher snapshot, and may name unknown pods and nodes
      int[] unlessGone = cut.unlessGone().stream().mapToInt(uid -> podIndex.getOrDefault(uid, -1)).filter(pod -> pod >= 0).toArray();
      cuts.computeIfAbsent(podIndex.getOrDefault(cut.pod(), -1), pod -> new HashMap<>())
          .computeIfAbsent(nodeIndex.getOrDefault(cut.node(), NOWHERE), node -> new ArrayList<>())
          .add(unlessGone);
    }
  }

  /** Returns, for each cut of the pod on the node, the pods of which one must leave. */
  List<int[]> cuts(int pod, int node) {
    return cuts.isEmpty() ? List.of() : cuts.getOrDefault(pod, Map.of()).getOrDefault(node, List.of());
  }

  Shape shape(int pod) {
    if (shapeOfPod[pod] == null) {
      SnapshotPod given = pods.get(pod);
      BitSet allowed = constraints.allowedNodes(given);
      allowed.andNot(excludedNodes);
      cuts.getOrDefault(pod, Map.of()).forEach((node, conditions) -> {
        if (node != NOWHERE && conditions.stream().anyMatch(unlessGone -> unlessGone.length == 0)) {
          allowed.clear(node);
        }
      });
      int family = families.computeIfAbsent(
          List.of(allowed, rules.checkedFor(pod), rules.counting(pod), cuts.containsKey(pod) ? pod : -1,
              protections.getOrDefault(pod, none)),
          absent -> families.size());
      List<Object> key = List.of(family, given.requests(), given.devices().demands());
      shapeOfPod[pod] = shapes.computeIfAbsent(key, absent -> new Shape(allowed, family));
    }
    return shapeOfPod[pod];
  }

  /** Returns whether the pod has the same size everywhere, and neither devices nor a part in a topology rule. */
  boolean needsOnlyRoom(int pod) {
    return requests[pod][DEVICE_COLUMN] == 0 && Arrays.equals(requests[pod], holds[pod])
        && rules.checkedFor(pod).isEmpty() && rules.counting(pod).isEmpty();
  }

  /** Returns the position of each pod of the plan, in the plan's order. */
  Map<Integer, Integer> positions(Plan plan) {
    Map<Integer, Integer> positions = new LinkedHashMap<>();
    for (Step step : plan.steps()) {
      int pod = pods.indexOf(step.pod());
      SnapshotNode node = problem.snapshot().node(step.to());
      if (pod < 0 || (node == null && !step.isEviction())) {
        throw new IllegalArgumentException("the step \"" + step + "\" belongs to another snapshot");
      }
      positions.put(pod, node == null ? NOWHERE : nodes.indexOf(node));
    }
    return positions;
  }

  /** Returns whether the other pod fits wherever this pod does. */
  boolean needsAtLeastAsMuch(int pod, int other) {
    if (!covers(requests[pod], requests[other]) || shape(pod).family != shape(other).family) {
      return false;
    }
    List<Demand> own = pods.get(pod).devices().demands();
    List<Demand> others = pods.get(other).devices().demands();
    if (own.size() == 1 && others.size() == 1) {
      return inclusions.computeIfAbsent(List.of(own.get(0), others.get(0)), pair -> pair.get(0).includes(pair.get(1)));
    }
    return others.isEmpty() || own.equals(others);
  }

  /** Returns whether the pod could run on the node if the node were empty. */
  boolean couldHost(int node, int pod) {
    return shape(pod).allowedNodes.get(node) && covers(capacity[node], requests[pod]);
  }

  static boolean covers(long[] room, long[] amounts) {
    for (int column = 0; column < room.length; column++) {
      if (amounts[column] > room[column]) {
        return false;
      }
    }
    return true;
  }

  /** Returns what the pod takes on the node. */
  long[] amounts(int pod, int node) {
    return node == home[pod] ? holds[pod] : requests[pod];
  }

  /** Returns the amounts as one number, each resource relative to the largest node. The number of pods is left out. */
  double size(long[] amounts) {
    double size = 0;
    for (int column = 0; column < columns; column++) {
      size += weights[column] * (double) amounts[column];
    }
    return size;
  }

  /** Returns the amount of the resource on the node that has most. */
  long largestCapacity(int column) {
    return largest[column];
  }

  Stream<Integer> pending() {
    return IntStream.range(0, home.length).filter(pod -> home[pod] == NOWHERE).boxed();
  }

  Comparator<Integer> smallestFirst() {
    return Comparator.comparingDouble(pod -> size(requests[pod]));
  }

  /** Returns the pod's move cost, scaled so that a higher priority outweighs several pods of lower ones. */
  long disruptionCost(int pod) {
    return disruptionCosts[pod];
  }

  /** Returns the factor by which the pod's priority scales its move cost. */
  long weightOfTier(int pod) {
    return 1L << (tier[pod] * 32 / Math.max(8, tiers));
  }

  private static List<ResourceName> requestedResources(List<SnapshotPod> pods) {
    Set<ResourceName> names = new HashSet<>();
    pods.forEach(pod -> pod.requests().forEach((name, amount) -> names.add(name)));
    return Stream.concat(Stream.of(ResourceName.PODS), names.stream().sorted()).distinct().toList();
  }

  private static long[] row(List<ResourceName> resources, Resources amounts, long deviceShares) {
    long[] row = new long[resources.size() + 1];
    row[DEVICE_COLUMN] = deviceShares;
    for (int i = 0; i < resources.size(); i++) {
      row[PODS_COLUMN + i] = Math.min(MAX_AMOUNT, amounts.get(resources.get(i)));
    }
    return row;
  }

  private static <T> Map<T, Integer> index(Stream<T> keys) {
    Map<T, Integer> index = new HashMap<>();
    keys.forEachOrdered(key -> index.put(key, index.size()));
    return index;
  }
}
