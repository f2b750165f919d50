package io.berth.opsche.solver;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/** The stopping rule of a search that repeats rounds of ruin and recreation: no improvement for a while, or no steps left. */
final class Rounds {
  /** A problem with this many pairs of a pod and a node gets the whole patience, and a smaller one its part. */
  private static final long PAIRS_FOR_ALL_PATIENCE = 2_000;
  private static final int PATIENCE_PER_EFFORT = 8;
  private static final int STEPS_PER_ROUND = 200;
  private static final int STEPS_PER_ITEM = 10;
  private static final int FEWEST_ITERATIONS = 16;
  private static final int MOST_DOUBLINGS = 6;

  private final WorkBudget work;
  private final long patience;
  private final long reserve;
  private long lastGain;
  private int round;

  Rounds(Model model, WorkBudget work, long effort) {
    this.work = work;
    long pairs = Math.min(PAIRS_FOR_ALL_PATIENCE, (long) model.pods.size() * model.nodes.size());
    patience = PATIENCE_PER_EFFORT * effort / PAIRS_FOR_ALL_PATIENCE * pairs;
    reserve = work.remaining() / 10; // for saving moves
    lastGain = work.used();
  }

  /** Starts another round, unless the search is over, and charges its bookkeeping for so many pods or nodes. */
  boolean next(int items) {
    work.spend(STEPS_PER_ROUND + STEPS_PER_ITEM * items);
    return (round++ == 0 || work.used() - lastGain < patience) && hasSteps();
  }

  boolean isFirst() {
    return round == 1;
  }

  boolean hasSteps() {
    return work.hasMoreThan(reserve);
  }

  void noteGain() {
    lastGain = work.used();
  }

  /** Returns the iterations for one attempt. Every second round has twice as many, every fourth four times, and so on. */
  int iterations() {
    return FEWEST_ITERATIONS << Math.min(MOST_DOUBLINGS, Integer.numberOfTrailingZeros(round));
  }

  /** Returns the items by rising cost, after multiplying each cost by a random factor between 1 and {@code 1 + 2 * noise}. */
  static List<Integer> inRoughOrder(Stream<Integer> items, IntToDoubleFunction cost, double noise, Random random) {
    record Rated(int item, double cost) {}
    return items.map(item -> new Rated(item, cost.applyAsDouble(item) * (1 + 2 * noise * random.nextDouble())))
        .sorted(Comparator.comparingDouble(Rated::cost))
        .map(Rated::item)
        .toList();
  }
}
