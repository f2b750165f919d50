package io.berth.opsche.solver;

import io.berth.opsche.snapshot.TopologyRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The test whether moves can be made one after the other, each into room that is free by then. Two pods that swap full nodes cannot, so
 * only a scheduler that holds room for both can carry their plan out. Devices count by their sums.
 */
final class MoveSequence {
  private final Model model;
  private final WorkBudget work;
  private final long[][] freeAtStart;
  private final long[][] free;
  /** The number of pods that have yet to leave each node. */
  private final int[] leaving;
  private final BitSet waiting = new BitSet();

  MoveSequence(Model model, WorkBudget work) {
    this.model = model;
    this.work = work;
    var start = new Assignment(model, work);
    freeAtStart = IntStream.range(0, model.nodes.size()).mapToObj(start::free).toArray(long[][]::new);
    free = Arrays.stream(freeAtStart).map(long[]::clone).toArray(long[][]::new);
    leaving = new int[free.length];
  }

  /** Makes all moves to nodes that no pod has yet to leave; if there are none, the first move that fits. */
  boolean exists(List<Assignment.Change> outcome) {
    List<Assignment.Change> victims = outcome.stream().filter(change -> model.home[change.pod()] >= 0).toList();
    victims.forEach(victim -> leaving[model.home[victim.pod()]]++);
    victims.forEach(victim -> waiting.set(victim.pod()));
    victims.stream().filter(victim -> victim.to() < 0).forEach(this::make);
    List<Assignment.Change> moves = new ArrayList<>(victims.stream().filter(victim -> victim.to() >= 0).toList());
    for (int before = -1; !moves.isEmpty() && moves.size() != before;) {
      before = moves.size();
      work.spend(before);
      if (!moves.removeIf(move -> leaving[move.to()] == 0 && make(move))) {
        moves.stream().filter(this::fits).findFirst().filter(this::make).ifPresent(moves::remove);
      }
    }
    for (Assignment.Change victim : victims) {
      restore(model.home[victim.pod()]);
      restore(Math.max(0, victim.to()));
    }
    waiting.clear();
    return moves.isEmpty();
  }

  private boolean fits(Assignment.Change move) {
    for (int column = 0; column < model.columns; column++) {
      if (model.requests[move.pod()][column] > Math.max(0, free[move.to()][column])) {
        return false;
      }
    }
    return model.rules.checkedFor(move.pod()).stream()
        .filter(rule -> rule.kind() == TopologyRule.Kind.APART)
        .noneMatch(rule -> rule.members()
            .anyMatch(other -> other != move.pod() && waiting.get(other) && rule.domain(model.home[other]) == rule.domain(move.to())));
  }

  private boolean make(Assignment.Change change) {
    int pod = change.pod();
    waiting.clear(pod);
    leaving[model.home[pod]]--;
    for (int column = 0; column < model.columns; column++) {
      free[model.home[pod]][column] += model.holds[pod][column];
      if (change.to() >= 0) {
        free[change.to()][column] -= model.requests[pod][column];
      }
    }
    return true;
  }

  private void restore(int node) {
    leaving[node] = 0;
    System.arraycopy(freeAtStart[node], 0, free[node], 0, model.columns);
  }
}
