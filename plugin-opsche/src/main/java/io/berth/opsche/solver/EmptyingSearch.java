package io.berth.opsche.solver;

import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The search for the goals that empty nodes. A node is emptied completely or left alone, and no pod loses its place. Greedy passes in
 * several orders give a start. Each later round takes a few empty nodes back into use, which returns room and budgets, and empties others.
 * A round that saves no less is kept.
 */
final class EmptyingSearch {
  private static final int FAILURES_PER_ROUND = 3;
  private static final int MOST_REOPENED = 3;
  /** The weight of an outage in the order of nodes, as a part of a move. It is more than move costs differ by. */
  private static final double PART_FOR_OUTAGE = 0.01;
  /** The weights of a node's pods, capacity and budgets in the orders of the greedy passes. */
  private static final double[][] FIRST_ORDERS = {{1, 0.001, 0}, {0.001, 1, 0}, {0.1, 1, 1}};

  private final Model model;
  private final WorkBudget work;
  private final Goal goal;
  private final Assignment state;
  private final OpenNodes nodes;
  private final Random random = new Random(1);
  private final EjectionSearch ejections;
  private final long effort;
  private final List<Integer> pending;
  private final List<Integer> candidates;
  private Rounds rounds;
  private Outcome best;

  /** A state of the search. It is judged by the placed pods, then by the saving, and then by the disturbance. */
  private record Outcome(List<Assignment.Change> changes, BitSet closed, long placed, long saving, Disturbance disturbance,
      double closedCapacity) {
    static final Comparator<Outcome> BY_GAIN = Comparator.comparingLong(Outcome::placed).thenComparingLong(Outcome::saving);

    boolean isBetterThan(Outcome other) {
      int gain = BY_GAIN.compare(this, other);
      return gain > 0 || (gain == 0 && disturbance.isBelow(other.disturbance));
    }
  }

  EmptyingSearch(Model model, WorkBudget work, long effort) {
    this.model = model;
    this.work = work;
    this.effort = effort;
    goal = model.problem.goal();
    state = new Assignment(model, work);
    nodes = new OpenNodes(model, state, work);
    ejections = new EjectionSearch(model, state, work, nodes, random);
    rounds = new Rounds(model, work, effort);
    Comparator<Integer> order = Comparator.<Integer>comparingInt(pod -> model.tier[pod]).thenComparing(model.smallestFirst()).reversed();
    pending = goal.choosesNodes() ? model.pending().sorted(order).toList() : List.of();
    candidates = IntStream.range(0, model.nodes.size())
        .filter(node -> goal.wantsEmpty(model.nodes.get(node)) && saving(node) > 0 && occupants(node).allMatch(pod -> pod.pin() == null))
        .boxed()
        .toList();
    best = outcome();
  }

  /** With {@code inSequence}, pods swap full nodes only if no node can be emptied otherwise. */
  Plan run(boolean inSequence) {
    placePending(); // whatever the budget: a node must not count as removable because time ran out for a pod that needs it
    Outcome start = outcome();
    best = start;
    searchFrom(start, inSequence);
    if (inSequence && Outcome.BY_GAIN.compare(best, start) == 0) {
      searchFrom(start, false);
    }
    return state.toPlan();
  }

  private void searchFrom(Outcome start, boolean inSequence) {
    rounds = new Rounds(model, work, effort);
    state.requireSequence(false); // the greedy passes displace no pod
    for (double[] weights : FIRST_ORDERS) {
      restore(start);
      candidates.forEach(node -> nodes.setClosed(node, false));
      emptyInOrder(weights, 0, 0, Integer.MAX_VALUE);
      keepIfBest(outcome());
    }
    restore(best);
    state.requireSequence(inSequence);
    Outcome current = best;
    while (!isPerfect() && rounds.next(state.mark() + candidates.size())) {
      if (rounds.isFirst()) {
        emptyInOrder(FIRST_ORDERS[FIRST_ORDERS.length - 1], 0, rounds.iterations(), Integer.MAX_VALUE);
      } else {
        reopenSome();
        double[] weights = {random.nextDouble() * random.nextDouble(), 1, 2 * random.nextDouble()};
        emptyInOrder(weights, random.nextDouble(), rounds.iterations(), FAILURES_PER_ROUND);
      }
      current = accept(current);
    }
    restore(best);
    ejections.saveMoves(pod -> true);
  }

  private boolean isPerfect() {
    return best.closed.cardinality() == candidates.size() && best.changes.stream()
        .allMatch(change -> model.home[change.pod()] == Model.NOWHERE || best.closed.get(model.home[change.pod()]));
  }

  /** Among equal savings, both fewer moves and more room for further pods count as progress. */
  private Outcome accept(Outcome current) {
    if (Outcome.BY_GAIN.compare(outcome(), current) >= 0) {
      ejections.saveMoves(pod -> true);
      Outcome found = outcome();
      keepIfBest(found);
      if (!current.isBetterThan(found) || found.closedCapacity <= current.closedCapacity) {
        return found;
      }
    }
    restore(current);
    return current;
  }

  private void keepIfBest(Outcome found) {
    if (Outcome.BY_GAIN.compare(found, best) > 0) {
      rounds.noteGain();
    }
    best = found.isBetterThan(best) ? found : best;
  }

  /** Nodes that are empty without being closed count too, or the search would move pods to get what it already has. */
  private Outcome outcome() {
    work.spend(candidates.size() + pending.size());
    var closed = new BitSet();
    candidates.stream().filter(node -> state.movableOn(node).length == 0 && (!nodes.isOpen(node) || isIdle(node))).forEach(closed::set);
    long placed = pending.stream().filter(pod -> state.position(pod) >= 0).count();
    return new Outcome(state.outcome(), closed, placed, closed.stream().mapToLong(this::saving).sum(), state.disturbance(),
        closed.stream().mapToDouble(this::capacity).sum());
  }

  private boolean isIdle(int node) {
    return occupants(node).findAny().isEmpty();
  }

  private void restore(Outcome outcome) {
    state.reset(outcome.changes);
    candidates.forEach(node -> nodes.setClosed(node, outcome.closed.get(node)));
  }

  private void reopenSome() {
    int[] closed = candidates.stream().mapToInt(node -> node).filter(node -> !nodes.isOpen(node)).toArray();
    for (int left = random.nextInt(MOST_REOPENED + 1); left > 0 && closed.length > 0; left--) {
      nodes.setClosed(closed[random.nextInt(closed.length)], false);
    }
    state.dropNeedlessMoves(nodes::isOpen);
  }

  /** Tries the open candidates by rising cost for their saving. A node that sums rule out is no failure. */
  private void emptyInOrder(double[] weights, double noise, int iterations, int failures) {
    List<Integer> open = candidates.stream().filter(nodes::isOpen).toList();
    work.spend(open.stream().mapToInt(node -> 1 + state.movableOn(node).length).sum());
    double meanPods = 1 + open.stream().mapToInt(node -> state.movableOn(node).length).average().orElse(0);
    nodes.refresh();
    IntToDoubleFunction room = node -> capacity(node) == 0 ? 0 : nodes.shareOfFreeRoom(model.capacity[node]);
    double meanRoom = Double.MIN_NORMAL + open.stream().mapToDouble(room::applyAsDouble).average().orElse(0);
    IntToDoubleFunction cost = node -> (weights[0] * moves(node) / meanPods + weights[1] * room.applyAsDouble(node) / meanRoom
        + weights[2] * Arrays.stream(state.movableOn(node)).mapToDouble(state::budgetShare).sum()) / (double) saving(node);
    int left = failures;
    for (int node : Rounds.inRoughOrder(open.stream(), cost, noise, random)) {
      if (left > 0 && rounds.hasSteps() && mayEmpty(node) && !empty(node, iterations)) {
        left--;
      }
    }
  }

  private double moves(int node) {
    return Arrays.stream(state.movableOn(node))
        .mapToDouble(pod -> 1 + (state.risksOutage(pod) ? PART_FOR_OUTAGE : 0) + model.pods.get(pod).moveCost() / 1e6).sum();
  }

  private boolean mayEmpty(int node) {
    work.spend(1 + state.movableOn(node).length);
    List<Integer> pods = new ArrayList<>();
    for (int pod : state.movableOn(node)) {
      if (!state.mayLeave(pod, pods)) {
        return false;
      }
      pods.add(pod);
    }
    return nodes.haveRoomInTotalWithout(node, pods);
  }

  private boolean empty(int node, int iterations) {
    int mark = state.mark();
    List<Integer> pods = Arrays.stream(state.movableOn(node)).boxed().toList();
    pods.forEach(pod -> state.set(pod, Assignment.IN_TRANSIT));
    nodes.setClosed(node, true);
    boolean emptied = ejections.settle(pods, pod -> true, pod -> false, iterations) && state.isValidSince(mark);
    if (!emptied) {
      state.undoTo(mark);
    }
    if (!emptied || isUsedByPendingPods(node)) {
      nodes.setClosed(node, false);
    }
    nodes.refresh();
    return emptied;
  }

  /** A node that a pending pod can use once it is empty is needed. */
  private boolean isUsedByPendingPods(int node) {
    int start = state.mark();
    work.spend(pending.size());
    for (int pod : pending) {
      int mark = state.mark();
      if (state.position(pod) != Model.NOWHERE || !state.tryPut(pod, node) || !state.respectsRefusals()) {
        state.undoTo(mark);
      }
    }
    return state.mark() > start;
  }

  /** Repeats while it succeeds, since an arrival can satisfy the affinity or spread of a pod that was tried before it. */
  private void placePending() {
    var chains = new ChainSearch(model, state, work, nodes);
    for (int before = -1; state.mark() > before;) {
      before = state.mark();
      pending.stream().filter(pod -> state.position(pod) < 0).forEach(pod -> chains.place(pod, ChainSearch.Reach.DIRECT, 0));
    }
  }

  private long saving(int node) {
    return goal.savingOf(model.nodes.get(node));
  }

  private double capacity(int node) {
    return model.nodes.get(node).unusable() == null ? model.size(model.capacity[node]) : 0;
  }

  private Stream<SnapshotPod> occupants(int node) {
    return model.nodes.get(node).pods().stream().filter(SnapshotPod::occupiesNode);
  }
}
