package io.berth.opsche.solver;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;

/**
 * The last stage of the search for one tier, which makes room with any number of moves. Each round takes a few placements back, and then
 * gives waiting pods, roughly the smallest first, to the {@link EjectionSearch}. A round that places no fewer pods is kept.
 */
final class RoomSearch {
  private static final int FAILURES_PER_ROUND = 2;
  private static final int MOST_TAKEN_BACK = 2;

  private final Model model;
  private final Assignment state;
  private final OpenNodes nodes;
  private final Random random = new Random(1);
  private final EjectionSearch ejections;
  private final Rounds rounds;
  private final int tier;
  private final List<Integer> targets;

  /** Creates the search for the targets, which are pods of the tier that are pending in the snapshot or evicted by the assignment. */
  RoomSearch(Model model, Assignment state, WorkBudget work, OpenNodes nodes, int tier, List<Integer> targets, long effort) {
    this.model = model;
    this.state = state;
    this.nodes = nodes;
    this.tier = tier;
    this.targets = targets;
    ejections = new EjectionSearch(model, state, work, nodes, random);
    rounds = new Rounds(model, work, effort);
  }

  /** Leaves the assignment with the most pods and the fewest moves that were found. */
  void run() {
    List<Assignment.Change> best = state.outcome();
    long[] bestScore = state.score();
    while ((state.cost() > 0 || targets.stream().anyMatch(pod -> state.position(pod) < 0)) && rounds.next(state.mark() + targets.size())) {
      long[] before = state.gains(tier);
      int mark = state.mark();
      if (!rounds.isFirst()) {
        takeBack();
      }
      placeWaiting();
      int gain = Arrays.compare(state.gains(tier), before);
      if (gain < 0) {
        state.undoTo(mark);
      } else if (state.mark() > mark) {
        ejections.saveMoves(pod -> model.tier[pod] <= tier);
        if (gain > 0) {
          rounds.noteGain();
        }
        if (Arrays.compare(state.score(), bestScore) > 0) {
          best = state.outcome();
          bestScore = state.score();
        }
      }
    }
    state.reset(best);
  }

  private void takeBack() {
    int[] placed = targets.stream().mapToInt(pod -> pod).filter(pod -> model.home[pod] < 0 && state.position(pod) >= 0).toArray();
    int mark = state.mark();
    for (int left = random.nextInt(MOST_TAKEN_BACK + 1); left > 0 && placed.length > 0; left--) {
      state.set(placed[random.nextInt(placed.length)], Model.NOWHERE);
    }
    if (!state.isValidSince(mark)) {
      state.undoTo(mark);
    } else if (state.mark() > mark && random.nextBoolean()) {
      state.dropNeedlessMoves(node -> true);
    }
  }

  private void placeWaiting() {
    double noise = rounds.isFirst() ? 0 : random.nextDouble();
    List<Integer> failed = new ArrayList<>();
    for (int pod : Rounds.inRoughOrder(targets.stream().filter(pod -> state.position(pod) < 0), ejections::size, noise, random)) {
      if (!rounds.hasSteps() || (failed.size() == FAILURES_PER_ROUND && !rounds.isFirst())) {
        return;
      }
      if (state.position(pod) < 0 && failed.stream().noneMatch(other -> model.needsAtLeastAsMuch(pod, other))
          && !place(pod, false) && !(tier > 0 && place(pod, true))) {
        failed.add(pod);
      }
    }
  }

  /** Places the pod by moves alone, or also at the expense of lower tiers. */
  private boolean place(int pod, boolean evicts) {
    nodes.refresh();
    if (!evicts && !nodes.haveRoomInTotal(List.of(pod))) {
      return false;
    }
    Model.Protection protection = model.protectedFrom(pod);
    boolean preempts = !model.pods.get(pod).neverPreempts();
    IntPredicate expendable = other -> evicts && model.tier[other] < tier
        && (model.home[other] == Model.NOWHERE || (preempts && !protection.notEvicted.get(other)));
    IntPredicate movable = other -> model.tier[other] <= tier && !protection.notMoved.get(other);
    int mark = state.mark();
    state.set(pod, Assignment.IN_TRANSIT);
    boolean placed = ejections.settle(List.of(pod), movable, expendable, rounds.iterations());
    if (!placed) {
      state.undoTo(mark);
    }
    return placed;
  }
}
