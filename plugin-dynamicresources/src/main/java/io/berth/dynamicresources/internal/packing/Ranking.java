package io.berth.dynamicresources.internal.packing;

import io.berth.framework.NodeScoreList;
import io.berth.framework.ScorePlugin;
import io.berth.framework.model.NodeInfo;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The order of nodes. A raw score holds four criteria in its bits, and the lowest is best:
 *
 * <ol>
 *   <li>A pod that is not large takes a <em>kept</em> node last. The whole free nodes of one size are kept while there are no more of them
 *       than the large pods and gangs would fill. For example, beside two pods of eight GPUs, the last two empty nodes of eight are kept.
 *   <li>A server that is kept together with others takes the node where they hold the most GPUs.
 *   <li>The loss of usable GPUs.
 *   <li>The free GPUs. A node without GPUs comes before a node whose GPUs are all in use.
 * </ol>
 *
 * <p>A tie between the best nodes is broken by their {@link Domains}.
 *
 * <p>A pod is large if it needs more than half of a node's GPUs. The CPU and memory that a large pod would need on a kept node are kept
 * too.
 */
final class Ranking {
  /** The raw score of a node without GPUs. */
  static final long NO_GPUS = 0;

  private static final long SPLITS_WHOLE_NODE = 1;
  private static final int FREE_SHIFT = 1;
  private static final int LOSS_SHIFT = 27;
  private static final long FIELD = (1 << (LOSS_SHIFT - FREE_SHIFT)) - 1;
  private static final int SERVERS_SHIFT = 53;
  private static final long MOST_SERVER_GPUS = 511;
  private static final long KEPT = 1L << 62;
  private static final long FREE_STEPS_PER_GPU = 1000;

  private Ranking() {}

  /** Returns the raw score of a node with GPUs, of which so many millionths are free. */
  static long rawScore(long loss, long free, boolean splitsWholeNode) {
    long freeSteps = 1 + free / (GpuLayout.ONE_GPU / FREE_STEPS_PER_GPU);
    return Math.max(0, Math.min(FIELD, loss)) << LOSS_SHIFT | Math.min(FIELD, freeSteps) << FREE_SHIFT
        | (splitsWholeNode ? SPLITS_WHOLE_NODE : 0);
  }

  /** Returns the raw score for a server, on a node where servers hold so many GPUs. */
  static long forServer(long raw, long serverGpus) {
    return raw | Math.max(0, MOST_SERVER_GPUS - serverGpus) << SERVERS_SHIFT;
  }

  /** Returns the GPUs of the whole free node that the pod would split, or 0 if it splits none. */
  static long splitNodeSize(long raw) {
    return (raw & SPLITS_WHOLE_NODE) == 0 ? 0 : (raw >> FREE_SHIFT & FIELD) / FREE_STEPS_PER_GPU;
  }

  /**
   * Replaces the raw scores by their ranks, spread evenly from 100 down to 0. Only the best nodes get 100.
   *
   * @param wholeNodesWanted returns the number of nodes to keep, given their size in GPUs
   * @param prefersFullNodes if false, the last criterion only asks whether a node has GPUs
   * @return the sizes of the kept nodes
   */
  static Set<Long> normalize(NodeScoreList scores, LongUnaryOperator wholeNodesWanted, boolean prefersFullNodes) {
    Tally tally = new Tally();
    for (int i = 0; i < scores.size(); i++) {
      tally.add(scores.get(i));
    }
    Set<Long> kept = keptSizes(tally, wholeNodesWanted);
    long[] keys = new long[tally.size];
    Arrays.setAll(keys, i -> (prefersFullNodes ? tally.values[i] : withoutFreeGpus(tally.values[i]))
        | (kept.contains(splitNodeSize(tally.values[i])) ? KEPT : 0));
    long[] sorted = Arrays.stream(keys).distinct().sorted().toArray();
    long[] normalized = new long[keys.length];
    Arrays.setAll(normalized, i -> scoreOfRank(Arrays.binarySearch(sorted, keys[i]), sorted.length - 1));
    for (int i = 0; i < scores.size(); i++) {
      scores.set(i, normalized[tally.indexOf(scores.get(i))]);
    }
    return kept;
  }

  private static long withoutFreeGpus(long raw) {
    return raw >> LOSS_SHIFT << LOSS_SHIFT | Math.min(1, raw >> FREE_SHIFT & FIELD);
  }

  /** Leaves the score 100 only to the best nodes in the fullest domains. All other nodes lose a point, so they keep their order. */
  static void breakTie(NodeScoreList scores, Predicate<NodeInfo> hasGpus, Domains domains) {
    int firstBest = nextBest(scores, 0);
    if (nextBest(scores, firstBest + 1) >= scores.size() || !hasGpus.test(scores.node(firstBest))) {
      return;
    }
    Domains.Place fullest = domains.placeOf(scores.node(firstBest));
    var winners = new BitSet(scores.size());
    for (int i = firstBest; i < scores.size(); i = nextBest(scores, i + 1)) {
      Domains.Place place = domains.placeOf(scores.node(i));
      int order = place.compareTo(fullest);
      if (order < 0) {
        fullest = place;
        winners.clear();
      }
      if (order <= 0) {
        winners.set(i);
      }
    }
    for (int i = winners.nextClearBit(0); i < scores.size(); i = winners.nextClearBit(i + 1)) {
      scores.set(i, Math.max(0, scores.get(i) - 1));
    }
  }

  /** Returns the first position from this one on that has the score 100, or a position beyond the list. */
  private static int nextBest(NodeScoreList scores, int from) {
    int position = from;
    while (position < scores.size() && scores.get(position) < ScorePlugin.MAX_NODE_SCORE) {
      position++;
    }
    return position;
  }

  private static long scoreOfRank(int rank, int worst) {
    return rank == 0 ? ScorePlugin.MAX_NODE_SCORE : ScorePlugin.MAX_NODE_SCORE * (worst - rank) / worst;
  }

  private static Set<Long> keptSizes(Tally tally, LongUnaryOperator wholeNodesWanted) {
    Map<Long, Integer> nodesBySize = new HashMap<>();
    for (int i = 0; i < tally.size; i++) {
      nodesBySize.merge(splitNodeSize(tally.values[i]), tally.counts[i], Integer::sum);
    }
    return nodesBySize.entrySet().stream()
        .filter(nodes -> nodes.getKey() > 1 && nodes.getValue() <= wholeNodesWanted.applyAsLong(nodes.getKey()))
        .map(Map.Entry::getKey).collect(Collectors.toSet());
  }

  /** The distinct raw scores in ascending order, with their counts. There are far fewer of them than nodes. */
  private static final class Tally {
    private long[] values = new long[16];
    private int[] counts = new int[16];
    private int size;

    int indexOf(long value) {
      return Arrays.binarySearch(values, 0, size, value);
    }

    void add(long value) {
      int index = indexOf(value);
      if (index < 0) {
        index = -index - 1;
        insert(index, value);
      }
      counts[index]++;
    }

    private void insert(int index, long value) {
      if (size == values.length) {
        values = Arrays.copyOf(values, 2 * size);
        counts = Arrays.copyOf(counts, 2 * size);
      }
      System.arraycopy(values, index, values, index + 1, size - index);
      System.arraycopy(counts, index, counts, index + 1, size - index);
      values[index] = value;
      counts[index] = 0;
      size++;
    }
  }
}
