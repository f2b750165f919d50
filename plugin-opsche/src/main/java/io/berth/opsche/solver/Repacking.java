package io.berth.opsche.solver;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The second stage of the search for one tier, which finds rearrangements that are too long for chains. It forces one more pod onto a
 * node and repairs the overload, as long as that succeeds. Then it forces moved pods back home in the same way, to save moves.
 *
 * <p>It works on a {@link Packing} of the emptiest nodes and the pods that need only room. The assignment checks each result.
 */
final class Repacking {
  private static final int MAX_NODES = 48;
  /** With more pods, the default effort allows too few iterations to replace long chains. */
  private static final int FEW_PODS = 400;
  private static final int ITERATIONS_TO_PLACE = 60;
  private static final int ITERATIONS_TO_SAVE = 12;
  /** The moves that one more placed pod is worth. The paper sets no limit, but longer rearrangements are rarely found. */
  static final int MOVES_PER_POD = 4;
  private static final int MOVES_PER_POD_IN_PAPER = 20;
  /** A plan with a smaller loss has fewer alternatives, and gets a part of the steps for saving moves. */
  private static final int LOSS_FOR_ALL_STEPS = 16;

  private final Assignment state;
  private final WorkBudget work;
  private final int[] nodes;
  private final int[] pods;
  private final Packing packing;
  private final OverloadRepair overloads;
  private final Random random = new Random(1);
  private final int lossPerPod;
  private int[] accepted;
  private int acceptedLoss;

  Repacking(Model model, Assignment state, WorkBudget work, int[] fullestFirst, int tier, boolean paperObjective) {
    this.state = state;
    this.work = work;
    nodes = Arrays.stream(fullestFirst).skip(Math.max(0, fullestFirst.length - MAX_NODES)).sorted().toArray();
    // If a preemptor went elsewhere, its victims would be evicted for their peers.
    boolean redirects = paperObjective || state.outcome().stream().noneMatch(change -> change.to() == Model.NOWHERE);
    IntStream placed = Arrays.stream(nodes)
        .flatMap(node -> Arrays.stream(state.movableOn(node)))
        .filter(pod -> state.mayLeave(pod) && (model.tier[pod] <= tier || (redirects && state.position(pod) != model.home[pod])));
    IntStream waiting = IntStream.range(0, model.home.length).filter(pod -> state.position(pod) < 0 && model.tier[pod] == tier);
    pods = IntStream.concat(placed, waiting).filter(model::needsOnlyRoom).toArray();
    packing = new Packing(model, state, pods, nodes,
        pod -> model.tier[pod] == tier && (paperObjective || model.home[pod] == Model.NOWHERE || state.position(pod) == Model.NOWHERE));
    overloads = new OverloadRepair(packing, work, random);
    accepted = packing.bin.clone();
    acceptedLoss = packing.loss();
    lossPerPod = Assignment.MOVE_LOSS * (paperObjective ? MOVES_PER_POD_IN_PAPER : MOVES_PER_POD);
  }

  /** Returns whether the problem is small, and has no constraint that a packing leaves out. */
  static boolean seesAllOf(Model model) {
    int pods = model.pods.size();
    return model.nodes.size() <= MAX_NODES && pods <= FEW_PODS && model.problem.cuts().isEmpty() && model.problem.maxMoves() >= pods
        && model.protections.isEmpty()
        && IntStream.range(0, pods).allMatch(pod -> model.needsOnlyRoom(pod) && model.budget[pod] == Model.NO_BUDGET);
  }

  /** Gives up placing after a third of the steps without a success. */
  void run(long steps) {
    boolean placed = true;
    while (placed && packing.mayHoldOneMore()) {
      placed = false;
      for (long end = work.used() + steps / 3; !placed && isBefore(end);) {
        placed = placeOneMore();
      }
    }
    long end = work.used() + 2 * steps / 3 * Math.min(LOSS_FOR_ALL_STEPS, acceptedLoss) / LOSS_FOR_ALL_STEPS;
    while (acceptedLoss > Assignment.MOVE_LOSS && isBefore(end)) {
      saveMoves();
    }
  }

  private boolean isBefore(long step) {
    return work.used() < step && work.remaining() > 0;
  }

  private boolean placeOneMore() {
    int maxLoss = packing.loss() + lossPerPod;
    int[] waiting = packing.select(item -> packing.bin[item] == packing.outside);
    int item = pick(waiting);
    for (int i = 0; i < waiting.length; i++) {
      int other = pick(waiting);
      item = overloads.volume(other) < overloads.volume(item) ? other : item;
    }
    forceIn(item);
    boolean placed = packing.bin[item] != packing.outside && overloads.repair(maxLoss, ITERATIONS_TO_PLACE);
    if (!placed) {
      packing.restore(accepted);
    }
    return placed && commit();
  }

  private void forceIn(int item) {
    work.spend(packing.outside + 1);
    int[] allowed = IntStream.range(0, packing.outside).filter(at -> packing.losses[at][item] != Packing.FORBIDDEN).toArray();
    if (allowed.length > 0) {
      overloads.move(item, pick(allowed));
    }
  }

  /** Equally good packings are kept as well, so that the search drifts. */
  private void saveMoves() {
    int maxLoss = acceptedLoss;
    int[] before = packing.bin.clone();
    int[] disturbed = packing.select(item -> packing.home[item] >= 0 && packing.lossOf(item) > 0);
    for (int left = 1 + random.nextInt(2); left > 0 && disturbed.length > 0; left--) {
      int item = pick(disturbed);
      if (packing.bin[item] == packing.outside) {
        int[] arrivals = packing.select(other -> packing.isOptional(other) && packing.hasArrived(other));
        if (arrivals.length == 0) {
          continue;
        }
        overloads.move(pick(arrivals), packing.outside);
      }
      overloads.move(item, packing.home[item]);
    }
    if (!overloads.repair(maxLoss, ITERATIONS_TO_SAVE)) {
      packing.restore(before);
    } else if (packing.loss() < acceptedLoss) {
      commit();
    }
  }

  /** Copies the packing to the assignment, or returns to the last accepted one if it violates a budget, limit, cut or refusal. */
  private boolean commit() {
    boolean valid = state.tryAll(changes());
    if (valid) {
      accepted = packing.bin.clone();
      acceptedLoss = packing.loss();
    }
    packing.restore(accepted);
    return valid;
  }

  private Map<Integer, Integer> changes() {
    Map<Integer, Integer> positions = new LinkedHashMap<>();
    for (int item : packing.select(each -> packing.bin[each] != accepted[each])) {
      positions.put(pods[item], packing.bin[item] == packing.outside ? Model.NOWHERE : nodes[packing.bin[item]]);
    }
    return positions;
  }

  private int pick(int[] values) {
    return values[random.nextInt(values.length)];
  }
}
