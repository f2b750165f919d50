package io.berth.scheduler.internal.runtime;

import io.berth.framework.model.NodeInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** The nodes that passed Filter, as indexes into a snapshot. Read-only through the {@code List} interface. */
public final class FeasibleNodes extends AbstractList<NodeInfo> implements RandomAccess {
  private final ClusterSnapshot snapshot;
  private final @Nullable NodeResultCache cache;
  private final int[] indexes;
  private int size;

  /** Creates an empty list. The cache, if there is one, must use the same snapshot. */
  public FeasibleNodes(ClusterSnapshot snapshot, @Nullable NodeResultCache cache, int capacity) {
    this.snapshot = snapshot;
    this.cache = cache;
    this.indexes = new int[capacity];
  }

  /** Adds the node with this index in the snapshot. */
  public void found(int snapshotIndex) {
    indexes[size++] = snapshotIndex;
  }

  /** Adds the node {@code first + i} for each set bit {@code i}, from the lowest, until the list is full. */
  void foundAll(int first, long bits) {
    int end = Math.min(indexes.length, size + Long.bitCount(bits));
    long left = bits;
    for (int position = size; position < end; position++) {
      indexes[position] = first + Long.numberOfTrailingZeros(left);
      left &= left - 1;
    }
    size = end;
  }

  /** Returns whether the list has as many nodes as its capacity. */
  public boolean isFull() {
    return size == indexes.length;
  }

  /** Returns the nodes at the first {@code count} of these positions. */
  FeasibleNodes at(int[] positions, int count) {
    var some = new FeasibleNodes(snapshot, cache, count);
    for (int i = 0; i < count; i++) {
      some.found(indexes[positions[i]]);
    }
    return some;
  }

  int snapshotIndex(int position) {
    return indexes[position];
  }

  @Nullable NodeResultCache cache() {
    return cache;
  }

  @Override
  public NodeInfo get(int position) {
    return snapshot.nodes().get(indexes[Objects.checkIndex(position, size)]);
  }

  @Override
  public int size() {
    return size;
  }
}
