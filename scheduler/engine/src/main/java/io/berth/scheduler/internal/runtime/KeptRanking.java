package io.berth.scheduler.internal.runtime;

import io.berth.services.internal.base.SparseScore;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The sum of each node's weighted scores, kept between the cycles of equal pods and computed again only for nodes that have changed.
 *
 * <p>The sum has the plugins whose score of a node depends on nothing but their signature and that node: those with a signature and without
 * normalisation. The others are added in each cycle. A {@link SparseScore} with a signature is left out while all its raw scores are 0,
 * since it would add the same to every node. So the order of nodes and their ties are those of the plain sum.
 *
 * <p>For example, the third replica of a Deployment reads one number for each node that fits. It calls NodeResourcesFit only for the node of
 * the second replica, and adds the scores of PodTopologySpread, which has no signature.
 *
 * <p>One ranking is kept. Two equal pods in a row replace it, and a single other pod does not. Confined to the scheduling thread.
 */
final class KeptRanking {
  static final long UNKNOWN = -1;

  private @Nullable Key previous;
  private @Nullable Key kept;
  /** By node index. No sum is negative. */
  private long[] sums = new long[0];
  private long upToDateAt;
  private boolean sparseScoresAreZero;

  /**
   * The part of a cycle that the sums depend on.
   *
   * @param signatures by the plugin's index; {@code null} for a plugin that is skipped or added in each cycle
   */
  @SuppressWarnings("ArrayRecordComponent") // compared by matches
  record Key(NodeResultCache cache, @Nullable Object[] signatures, long[] weights) {
    private boolean matches(@Nullable Key other) {
      return other != null && cache.equals(other.cache) && Arrays.equals(weights, other.weights)
          && Arrays.equals(signatures, other.signatures);
    }
  }

  /** Starts a cycle, and returns whether the ranking is for such a pod. If so, the sums of changed nodes are unknown from now on. */
  boolean use(Key key) {
    Key before = previous;
    previous = key;
    boolean same = key.matches(kept);
    if (!same && !key.matches(before)) {
      return false;
    }
    if (!same || !key.cache.forEachChangeSince(upToDateAt, index -> sums[index] = UNKNOWN)) {
      int nodes = key.cache.nodes().size();
      sums = sums.length == nodes ? sums : new long[nodes];
      Arrays.fill(sums, UNKNOWN);
      sparseScoresAreZero = true;
    }
    kept = key;
    upToDateAt = key.cache.clock();
    return true;
  }

  /** Copies each node's sum, or {@link #UNKNOWN}, and returns whether all are known. */
  boolean copy(FeasibleNodes nodes, long[] into) {
    long signs = 0;
    for (int position = 0; position < nodes.size(); position++) {
      long sum = sums[nodes.snapshotIndex(position)];
      into[position] = sum;
      signs |= sum;
    }
    return signs >= 0;
  }

  void put(int index, long sum) {
    sums[index] = sum;
  }

  /** Notes raw scores of a {@link SparseScore} on nodes that enter the ranking. */
  void noteSparse(long[] scores, int count) {
    for (int i = 0; i < count; i++) {
      sparseScoresAreZero &= scores[i] == 0;
    }
  }

  /** Returns whether every raw score of a {@link SparseScore} in this ranking has been 0. */
  boolean sparseScoresAreZero() {
    return sparseScoresAreZero;
  }
}
