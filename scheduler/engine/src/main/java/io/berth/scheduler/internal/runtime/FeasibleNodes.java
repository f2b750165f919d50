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

  /** Returns whether the list has as many nodes as its capacity. */
  public boolean isFull() {
    return size == indexes.length;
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
