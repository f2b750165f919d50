package io.berth.opsche.solver;

import io.berth.opsche.snapshot.TopologyRule;
import io.berth.opsche.solver.Assignment.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A branch-and-bound search for the cheapest ejection chain that gives one pod a node: the pod displaces others, which go to free room or
 * displace pods in turn. Swaps are chains, too.
 */
final class ChainSearch {
  static final int MAX_DEPTH = 3;

  /** The steps spent on finding a cheaper chain once there is one. */
  private static final int STEPS_TO_IMPROVE = 20_000;

  /**
   * What a chain may do.
   *
   * @param depth the number of pods that it may displace
   * @param highestMoved the highest tier that it may displace
   * @param evicts whether it may also evict any number of pods below that tier
   */
  record Reach(int depth, int highestMoved, boolean evicts) {
    static final Reach DIRECT = new Reach(0, 0, false);

    boolean isDirect() {
      return depth == 0 && !evicts;
    }
  }

  /** A linked list of the pods that still need a node. */
  private record Displaced(int pod, int from, @Nullable Displaced next) {}

  private final Model model;
  private final Assignment state;
  private final WorkBudget work;
  private final OpenNodes nodes;
  private Reach reach = Reach.DIRECT;
  private List<Change> best = List.of();
  private Disturbance least = Disturbance.MOST;
  private long deadline;
  private int start;
  private Model.Protection protection = new Model.Protection(false);

  ChainSearch(Model model, Assignment state, WorkBudget work, OpenNodes nodes) {
    this.model = model;
    this.state = state;
    this.work = work;
    this.nodes = nodes;
  }

  /** Gives the pod a node, or returns false and changes nothing. A direct placement ignores the number of steps. */
  boolean place(int pod, Reach allowed, long steps) {
    nodes.refresh();
    if (!allowed.evicts() && !nodes.haveRoomInTotal(List.of(pod))) {
      return false;
    }
    reach = allowed;
    protection = model.protectedFrom(pod);
    best = List.of();
    least = Disturbance.MOST;
    deadline = allowed.isDirect() ? Long.MAX_VALUE : work.used() + steps;
    start = state.mark();
    state.set(pod, Assignment.IN_TRANSIT);
    extend(new Displaced(pod, Model.NOWHERE, null), allowed.depth());
    state.undoTo(start);
    best.forEach(change -> state.set(change.pod(), change.to()));
    return !best.isEmpty();
  }

  private boolean isPruned() {
    return !state.disturbance().isBelow(least) || work.used() > deadline || (!reach.isDirect() && work.isStopped());
  }

  private void extend(@Nullable Displaced displaced, int depth) {
    if (displaced == null) {
      if (state.disturbance().isBelow(least) && state.isValidSince(start)) {
        best = List.copyOf(state.changesSince(start));
        least = state.disturbance();
        deadline = reach.evicts() ? deadline : Math.min(deadline, work.used() + STEPS_TO_IMPROVE);
      }
      return;
    }
    intoFreeRoom(displaced, depth);
    if (depth > 0 || reach.evicts()) {
      int[] order = nodes.fullestFirst();
      for (int i = order.length - 1; i >= 0 && !isPruned(); i--) {
        work.spend(1);
        if (order[i] != displaced.from() && model.couldHost(order[i], displaced.pod())) {
          makeRoom(displaced.pod(), order[i], blockers(displaced.pod(), order[i]), 0, displaced.next(), depth);
        }
      }
    }
  }

  /** Tries the best-fitting nodes. The other pods of the chain can spoil at most one node each, so a few are enough. */
  private void intoFreeRoom(Displaced displaced, int depth) {
    int pod = displaced.pod();
    BitSet vacated = vacatedNodes();
    for (int node = vacated.nextSetBit(0); node >= 0 && !isPruned(); node = vacated.nextSetBit(node + 1)) {
      if (node != displaced.from() && nodes.isOpen(node)) {
        putAndExtend(pod, node, displaced.next(), depth);
      }
    }
    int[] candidates = nodes.withRoomFor(pod);
    int tried = 0;
    for (int i = 0; i < candidates.length && tried <= MAX_DEPTH && !isPruned(); i++) {
      if (!vacated.get(candidates[i]) && putAndExtend(pod, candidates[i], displaced.next(), depth)) {
        tried++;
      }
    }
  }

  private BitSet vacatedNodes() {
    var vacated = new BitSet();
    for (Change change : state.changesSince(start)) {
      if (change.from() >= 0) {
        vacated.set(change.from());
      }
    }
    return vacated;
  }

  private boolean putAndExtend(int pod, int node, @Nullable Displaced rest, int depth) {
    work.spend(1);
    int mark = state.mark();
    if (!state.tryPut(pod, node)) {
      return false;
    }
    extend(rest, depth);
    state.undoTo(mark);
    return true;
  }

  /** Enumerates the sets of blockers, from index {@code first} on, whose departure lets the pod onto the node. */
  private void makeRoom(int pod, int node, int[] blockers, int first, @Nullable Displaced rest, int depth) {
    int mark = state.mark();
    if (reach.evicts()) {
      if (evictFor(pod, node, blockers)) {
        extend(rest, depth);
      }
      state.undoTo(mark);
    }
    for (int i = first; depth > 0 && i < blockers.length && !isPruned(); i++) {
      int blocker = blockers[i];
      work.spend(depth);
      if (mayDisturb(blocker, reach.highestMoved()) && !protection.notMoved.get(blocker)
          && (reach.evicts() || (canFreeEnough(pod, node, blockers, i, depth) && (depth > 1 || hasRoomElsewhere(blocker))))
          && !model.shape(blocker).equals(model.shape(pod))) {
        var displaced = new Displaced(blocker, state.position(blocker), rest);
        state.set(blocker, Assignment.IN_TRANSIT);
        if (!putAndExtend(pod, node, displaced, depth - 1)) {
          makeRoom(pod, node, blockers, i + 1, displaced, depth - 1);
        }
        state.undoTo(mark);
      }
    }
  }

  private boolean mayDisturb(int pod, int highestTier) {
    return state.disturbanceWithout(pod).isBelow(least) && model.tier[pod] <= highestTier && !state.hasChangedSince(start, pod)
        && state.mayLeave(pod);
  }

  /** The last pod that a chain displaces needs free room. Checking that first saves most changes of the assignment. */
  private boolean hasRoomElsewhere(int pod) {
    for (Change change : state.changesSince(start)) {
      if (change.from() >= 0 && change.from() != state.position(pod) && state.hasRoom(pod, change.from())) {
        return true;
      }
    }
    return nodes.withRoomFor(pod).length > 0;
  }

  /** Returns false if the blocker at the index and {@code count - 1} later ones are certainly too small. */
  private boolean canFreeEnough(int pod, int node, int[] blockers, int index, int count) {
    for (int column = 0; column < model.columns; column++) {
      long missing = model.requests[pod][column] - state.free(node)[column] - model.amounts(blockers[index], node)[column];
      if (missing > 0 && model.requests[pod][column] > 0) {
        long largest = 0;
        for (int i = index + 1; count > 1 && i < blockers.length; i++) {
          largest = Math.max(largest, model.amounts(blockers[i], node)[column]);
        }
        if (missing > largest * (count - 1)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Evicts all blockers of lower priority, puts the pod on the node, and reprieves the victims that still fit, the dearest first. */
  private boolean evictFor(int pod, int node, int[] blockers) {
    work.spend(blockers.length);
    int mark = state.mark();
    List<Integer> victims = new ArrayList<>();
    for (int blocker : blockers) {
      if (mayDisturb(blocker, reach.highestMoved() - 1) && !protection.notEvicted.get(blocker)) {
        victims.add(blocker);
      }
    }
    if (victims.isEmpty()) {
      return false;
    }
    victims.sort(Comparator.<Integer>comparingInt(victim -> -model.tier[victim])
        .thenComparing(victim -> model.budget[victim] == Model.NO_BUDGET)
        .thenComparing(model.smallestFirst())
        .thenComparingLong(victim -> -model.disruptionCost(victim)));
    victims.forEach(victim -> state.set(victim, Model.NOWHERE));
    List<Change> evictions = List.copyOf(state.changesSince(mark));
    if (!state.tryPut(pod, node)) {
      return false;
    }
    evictions.forEach(eviction -> state.tryRestore(eviction.pod(), eviction.from()));
    return victims.stream().allMatch(state::isWithinLimits);
  }

  /** Returns the movable pods of the node, and those on other nodes of its domains that a violated rule counts. */
  private int[] blockers(int pod, int node) {
    int[] blockers = state.movableOn(node);
    for (TopologyRule rule : model.rules.checkedFor(pod)) {
      if (!state.counts(rule).admits(pod, node)) {
        for (int other : state.membersNear(rule, node)) {
          if (state.isMovable(other) && !contains(blockers, other)) {
            work.spend(blockers.length);
            blockers = Arrays.copyOf(blockers, blockers.length + 1);
            blockers[blockers.length - 1] = other;
          }
        }
      }
    }
    return blockers;
  }

  private static boolean contains(int[] pods, int pod) {
    for (int candidate : pods) {
      if (candidate == pod) {
        return true;
      }
    }
    return false;
  }
}
