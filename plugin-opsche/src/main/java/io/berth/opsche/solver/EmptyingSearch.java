package io.berth.opsche.solver;

import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.ChainSearch.Reach;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The search for the goals that empty nodes. A node is emptied completely or left alone, and no pod loses its place. */
final class EmptyingSearch {
  private static final int SHARES_OF_BUDGET = 200;
  private static final int MIN_STEPS = 10_000;

  private final Model model;
  private final WorkBudget work;
  private final List<Integer> pending;

  EmptyingSearch(Model model, WorkBudget work) {
    this.model = model;
    this.work = work;
    Comparator<Integer> order = Comparator.<Integer>comparingInt(pod -> model.tier[pod]).thenComparing(model.smallestFirst()).reversed();
    pending = model.problem.goal().equals(Goal.FEWEST_NODES) ? model.pending().sorted(order).toList() : List.of();
  }

  /** Emptying the nodes with the fewest pods first needs few moves; the smallest nodes first frees more of a mixed cluster. */
  Plan run() {
    Comparator<Integer> fewestPods = Comparator.comparingLong(node -> occupants(node).count());
    Comparator<Integer> smallest =
        Comparator.comparingDouble(node -> model.nodes.get(node).unusable() == null ? model.size(model.capacity[node]) : 0);
    List<Attempt> attempts = List.of(new Attempt(fewestPods.thenComparing(smallest)), new Attempt(smallest.thenComparing(fewestPods)));
    for (int depth = 0; depth <= ChainSearch.MAX_DEPTH; depth++) {
      for (Attempt attempt : attempts) {
        attempt.pass(depth);
      }
    }
    Goal goal = model.problem.goal();
    return Collections.max(
        Stream.concat(Stream.of(Plan.EMPTY), attempts.stream().map(Attempt::plan)).toList(),
        Comparator.<Plan>comparingInt(plan -> plan.placements().size())
            .thenComparingInt(plan -> goal.emptied(model.problem.snapshot(), plan).size())
            .thenComparingLong(plan -> -plan.moves().stream().mapToLong(step -> step.pod().moveCost()).sum()));
  }

  private Stream<SnapshotPod> occupants(int node) {
    return model.nodes.get(node).pods().stream().filter(SnapshotPod::occupiesNode);
  }

  private final class Attempt {
    private final Assignment state = new Assignment(model, work);
    private final OpenNodes nodes = new OpenNodes(model, state, work);
    private final ChainSearch chains = new ChainSearch(model, state, work, nodes);
    private final List<Integer> candidates;

    Attempt(Comparator<Integer> order) {
      candidates = IntStream.range(0, model.nodes.size())
          .filter(node -> model.problem.goal().wantsEmpty(model.nodes.get(node)) && occupants(node).allMatch(pod -> pod.pin() == null))
          .boxed()
          .sorted(order.thenComparingLong(node -> occupants(node).mapToLong(SnapshotPod::moveCost).sum()))
          .toList();
      placeAll(pending, 0); // whatever the budget: a node must not count as removable because time ran out for a pod that needs it
    }

    void pass(int depth) {
      for (int node : candidates) {
        if (nodes.isOpen(node) && work.remaining() > 0) {
          int mark = state.mark();
          nodes.setClosed(node, true);
          if (!evacuate(node, depth) || !state.isValidSince(mark)) {
            state.undoTo(mark);
            nodes.setClosed(node, false);
          } else {
            offerToPendingPods(node);
          }
        }
      }
    }

    /** A node that a pending pod can use once it is empty is needed. */
    private void offerToPendingPods(int node) {
      for (int pod : pending) {
        int mark = state.mark();
        if (state.position(pod) == Model.NOWHERE && state.tryPut(pod, node) && state.respectsRefusals()) {
          nodes.setClosed(node, false);
        } else {
          state.undoTo(mark);
        }
      }
    }

    private boolean evacuate(int node, int depth) {
      List<Integer> pods = Arrays.stream(state.movableOn(node)).boxed().sorted(model.smallestFirst().reversed()).toList();
      pods.forEach(pod -> state.set(pod, Assignment.IN_TRANSIT));
      nodes.refresh();
      return pods.stream().allMatch(state::isWithinLimits) && nodes.haveRoomInTotal(pods) && placeAll(pods, depth);
    }

    /** Returns whether all pods got a node. A pod with topology rules is tried again after the others, which it may depend on. */
    private boolean placeAll(List<Integer> pods, int depth) {
      List<Integer> left = new ArrayList<>();
      for (int pod : pods) {
        if (!place(pod, depth)) {
          if (state.position(pod) == Assignment.IN_TRANSIT && model.rules.checkedFor(pod).isEmpty()) {
            return false;
          }
          left.add(pod);
        }
      }
      return left.isEmpty() || (left.size() < pods.size() && placeAll(left, depth));
    }

    private boolean place(int pod, int maxDepth) {
      long steps = Math.max(MIN_STEPS, work.remaining() / SHARES_OF_BUDGET);
      return IntStream.rangeClosed(0, maxDepth).anyMatch(depth -> chains.place(pod, new Reach(depth, model.tiers, false), steps));
    }

    Plan plan() {
      state.dropNeedlessMoves(nodes::isOpen);
      return state.toPlan();
    }
  }
}
