package io.berth.opsche.solver;

import io.berth.opsche.snapshot.TopologyRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A guided ejection search (Nagata and Bräysy, 2009), which gives a pool of pods nodes with any number of moves. A pod that fits nowhere
 * takes the node on which it displaces the least weight, and the displaced pods join the pool. A pod gains weight each time that it fits
 * nowhere, so the search learns which pods are hard to place and displaces the others.
 */
final class EjectionSearch {
  /** The nodes that are compared for one pod, which bounds an iteration on a large cluster. */
  private static final int NODES_COMPARED = 64;
  private static final int NODES_PER_STEP = 2;
  /** The weight of disturbing a pod that has not moved yet, relative to the mean size of a pod. */
  private static final double FIRST_MOVE = 0.5;
  /** More than two move costs can differ by, as a part of a move. */
  private static final double PART_FOR_OUTAGE = 0.1;
  private static final double NOISE = 0.2;
  private static final int ITERATIONS_TO_SAVE = 6;

  private final Model model;
  private final Assignment state;
  private final WorkBudget work;
  private final OpenNodes nodes;
  private final Random random;
  /** The size of each pod, in which each resource counts by its scarcity. The mean is 1. */
  private final double[] size;
  private final int[] failures;
  private final long[] missing;
  private final List<Integer> pool = new ArrayList<>();
  private IntPredicate mayMove = pod -> false;

  EjectionSearch(Model model, Assignment state, WorkBudget work, OpenNodes nodes, Random random) {
    this.model = model;
    this.state = state;
    this.work = work;
    this.nodes = nodes;
    this.random = random;
    failures = new int[model.home.length];
    missing = new long[model.columns];
    nodes.refresh();
    double[] shares = Arrays.stream(model.requests).mapToDouble(nodes::shareOfFreeRoom).toArray();
    double mean = Math.max(Double.MIN_NORMAL, Arrays.stream(shares).average().orElse(1));
    size = Arrays.stream(shares).map(share -> share / mean).toArray();
  }

  double size(int pod) {
    return size[pod];
  }

  /**
   * Gives nodes to pods that are in transit. After a failure the caller must undo the changes.
   *
   * @param movable the pods that may be displaced
   * @param expendable the displaced pods that are left without a node if no free room holds them
   * @param iterations the number of times that a pod may displace others
   */
  boolean settle(List<Integer> pods, IntPredicate movable, IntPredicate expendable, int iterations) {
    int start = state.mark();
    mayMove = movable;
    pool.clear();
    pool.addAll(pods);
    List<Integer> later = new ArrayList<>();
    List<Integer> dropped = new ArrayList<>();
    int left = iterations;
    while (!pool.isEmpty() && work.remaining() > 0) {
      int pod = takeHeaviest();
      if (expendable.test(pod)) {
        state.set(pod, Model.NOWHERE);
        dropped.add(pod);
      } else if (intoFreeRoom(pod) || (left-- > 0 && displaceFor(pod))) {
        pool.addAll(later);
        later.clear();
      } else if (left < 0 || model.rules.checkedFor(pod).isEmpty()) {
        later.add(pod);
        break;
      } else {
        later.add(pod); // another arrival may satisfy its affinity or spread
      }
    }
    state.changesSince(start).forEach(change -> failures[change.pod()] = 0);
    boolean settled = pool.isEmpty() && later.isEmpty();
    if (settled) {
      dropped.forEach(this::intoFreeRoom);
    }
    return settled && state.isValidSince(start);
  }

  /** Sends moved pods back to their own nodes, displacing only pods that have arrived there, until that saves no more moves. */
  void saveMoves(IntPredicate movable) {
    IntPredicate arrived = pod -> state.position(pod) != model.home[pod] && movable.test(pod);
    nodes.refresh();
    for (long before = Long.MAX_VALUE; state.cost() < before;) {
      before = state.cost();
      state.dropNeedlessMoves(nodes::isOpen);
      for (Assignment.Change change : state.outcome()) {
        int pod = change.pod();
        if (state.loss(pod) > 0 && movable.test(pod) && nodes.isOpen(model.home[pod]) && work.remaining() > 0) {
          sendHome(pod, arrived);
        }
      }
      state.reset(state.outcome());
    }
  }

  private void sendHome(int pod, IntPredicate arrived) {
    int mark = state.mark();
    long cost = state.cost();
    mayMove = arrived;
    pool.clear();
    state.set(pod, Assignment.IN_TRANSIT);
    Victims victims = victims(pod, model.home[pod], Double.MAX_VALUE);
    if (victims == null || !displace(pod, victims) || !settle(List.copyOf(pool), arrived, other -> false, ITERATIONS_TO_SAVE)
        || state.cost() >= cost || !state.isValidSince(mark)) {
      state.undoTo(mark);
    }
  }

  private int takeHeaviest() {
    work.spend(1 + pool.size() / NODES_PER_STEP);
    int heaviest = 0;
    for (int i = 1; i < pool.size(); i++) {
      heaviest = weight(pool.get(i)) > weight(pool.get(heaviest)) ? i : heaviest;
    }
    return pool.remove(/* index */ heaviest);
  }

  private double weight(int pod) {
    double weight = size[pod] * (1 + failures[pod]) + failures[pod];
    if (state.position(pod) < 0 || state.position(pod) != model.home[pod]) {
      return weight;
    }
    double outage = state.risksOutage(pod) ? PART_FOR_OUTAGE : 0;
    return weight + FIRST_MOVE * (1 + model.pods.get(pod).moveCost() / 1e4 + outage + 2 * state.budgetShare(pod));
  }

  /** Tries the pod's own node, then the best fit. */
  private boolean intoFreeRoom(int pod) {
    int home = model.home[pod];
    if (home != Model.NOWHERE && nodes.isOpen(home) && state.tryArrive(pod, home)) {
      return true;
    }
    int[] open = nodes.fullestFirst();
    int[] fitting = new int[NODES_COMPARED];
    double[] slack = new double[NODES_COMPARED];
    int count = 0;
    int seen = 0;
    for (; seen < open.length && count < NODES_COMPARED; seen++) {
      int node = open[seen];
      if (state.hasRoom(pod, node) && nodes.isOpen(node) && model.shape(pod).allowedNodes.get(node) && state.rulesAdmit(pod, node)) {
        slack[count] = model.size(state.free(node));
        fitting[count++] = node;
      }
    }
    work.spend(1 + count + seen / NODES_PER_STEP);
    for (; count > 0; count--) {
      int best = 0;
      for (int i = 1; i < count; i++) {
        best = slack[i] < slack[best] ? i : best;
      }
      if (state.tryArrive(pod, fitting[best])) {
        return true;
      }
      fitting[best] = fitting[count - 1];
      slack[best] = slack[count - 1];
    }
    return false;
  }

  /** Returns false if no node can take the pod. If the chosen node refuses it after all, the pod returns to the pool. */
  private boolean displaceFor(int pod) {
    failures[pod]++;
    int[] open = nodes.fullestFirst();
    Victims best = null;
    double least = Double.MAX_VALUE;
    int offset = random.nextInt(Math.max(1, open.length));
    int compared = 0;
    for (int i = 0; i < open.length && (compared < NODES_COMPARED || best == null); i++) {
      int node = open[(offset + i) % open.length];
      work.spend(1);
      if (nodes.isOpen(node) && model.couldHost(node, pod)) {
        compared++;
        double noise = 1 + NOISE * failures[pod] * random.nextDouble();
        Victims victims = victims(pod, node, least / noise);
        if (victims != null) {
          best = victims;
          least = victims.weight * noise;
        }
      }
    }
    if (best != null && !displace(pod, best)) {
      pool.add(pod);
    }
    return best != null;
  }

  /** Sums do not show whether single devices are free, so further pods of the node leave until the pod is accepted. */
  private boolean displace(int pod, Victims victims) {
    int mark = state.mark();
    List<Integer> leaving = new ArrayList<>(victims.pods);
    leaving.forEach(victim -> state.set(victim, Assignment.IN_TRANSIT));
    while (!state.tryArrive(pod, victims.node)) {
      int[] others = Arrays.stream(state.movableOn(victims.node)).filter(other -> mayMove.test(other) && state.mayLeave(other)).toArray();
      if (others.length == 0) {
        state.undoTo(mark);
        return false;
      }
      int one = others[random.nextInt(others.length)];
      int another = others[random.nextInt(others.length)];
      leaving.add(weight(one) < weight(another) ? one : another);
      state.set(leaving.get(leaving.size() - 1), Assignment.IN_TRANSIT);
    }
    if (leaving.size() > victims.pods.size()) {
      leaving.sort(Comparator.comparingDouble(this::weight).reversed());
      leaving.removeIf(victim -> model.couldHost(victims.node, victim) && state.tryArrive(victim, victims.node));
    }
    pool.addAll(leaving);
    return true;
  }

  /** Returns a light set of pods whose departure lets the pod onto the node, or {@code null} if none below the limit was found. */
  private @Nullable Victims victims(int pod, int node, double limit) {
    long[] amounts = model.amounts(pod, node);
    Arrays.setAll(missing, column -> amounts[column] == 0 ? 0 : amounts[column] - state.free(node)[column]);
    var victims = new Victims(node);
    if (!addRuleBreakers(pod, victims)) {
      return null;
    }
    int forced = victims.pods.size();
    while (isMissing()) {
      int next = mostRelief(pod, victims);
      if (next < 0 || victims.weight >= limit) {
        return null;
      }
      victims.count(next, 1);
    }
    for (int i = victims.pods.size() - 2; i >= forced; i--) {
      int victim = victims.pods.get(i);
      if (isSpare(model.amounts(victim, node), amounts)) {
        victims.count(victim, -1);
      }
    }
    return victims.weight < limit ? victims : null;
  }

  private boolean addRuleBreakers(int pod, Victims victims) {
    for (TopologyRule rule : model.rules.checkedFor(pod)) {
      if (!state.counts(rule).admits(pod, victims.node)) {
        int[] members = state.membersNear(rule, victims.node);
        int needed = rule.kind() == TopologyRule.Kind.APART ? members.length : 1;
        for (int i = 0; i < members.length && needed > 0; i++) {
          if (victims.pods.contains(members[i])) {
            needed--;
          } else if (state.isMovable(members[i]) && isCandidate(members[i], pod, victims)) {
            victims.count(members[i], 1);
            needed--;
          }
        }
        if (needed > 0 || rule.kind() == TopologyRule.Kind.TOGETHER) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean isCandidate(int other, int pod, Victims victims) {
    return mayMove.test(other) && !victims.pods.contains(other) && state.mayLeave(other, victims.pods)
        && (victims.node == model.home[pod] || !model.shape(other).equals(model.shape(pod)));
  }

  /** Returns the pod of the node that frees the largest part of what is missing for its weight, or -1. */
  private int mostRelief(int pod, Victims victims) {
    int[] residents = state.movableOn(victims.node);
    work.spend(1 + residents.length);
    int best = -1;
    double most = 0;
    for (int other : residents) {
      long[] amounts = model.amounts(other, victims.node);
      double relief = 0;
      for (int column = 0; column < missing.length; column++) {
        relief += missing[column] > 0 ? Math.min(1, (double) amounts[column] / missing[column]) : 0;
      }
      relief /= weight(other) + Double.MIN_NORMAL;
      if (relief > most && isCandidate(other, pod, victims)) {
        best = other;
        most = relief;
      }
    }
    return best;
  }

  private boolean isMissing() {
    for (long amount : missing) {
      if (amount > 0) {
        return true;
      }
    }
    return false;
  }

  private boolean isSpare(long[] held, long[] requested) {
    for (int column = 0; column < missing.length; column++) {
      if (requested[column] > 0 && missing[column] + held[column] > 0) {
        return false;
      }
    }
    return true;
  }

  /** The pods chosen to leave for an arrival on one node. Choosing one updates what is missing there. */
  private final class Victims {
    final int node;
    final List<Integer> pods = new ArrayList<>();
    double weight;

    Victims(int node) {
      this.node = node;
    }

    void count(int pod, int sign) {
      if (sign > 0) {
        pods.add(pod);
      } else {
        pods.remove(Integer.valueOf(pod));
      }
      weight += sign * weight(pod);
      for (int column = 0; state.position(pod) == node && column < missing.length; column++) {
        missing[column] -= sign * model.amounts(pod, node)[column];
      }
    }
  }
}
