package io.berth.scheduler.internal.runtime;

import io.berth.framework.NodeChanges;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of Filter and Score by pod signature and node index, until the node changes.
 *
 * <p>Each table has a bit for each node with a valid entry. Changed nodes go into a log, and a table catches up with the log when it is
 * looked up. So invalidating a node is O(1), and a hit reads only arrays, never the node. Confined to the scheduling thread.
 */
public final class NodeResultCache implements NodeChanges.Listener {
  /** A pod uses up to two tables for Filter and one for each Score plugin. A table takes up to 12 bytes a node. */
  private static final int MAX_ENTRIES = 1_600_000;
  private static final int FEWEST_TABLES = 64;
  private static final int MOST_TABLES = 1024;
  /** The shift from a node index to its word in a set of bits. */
  private static final int WORD = 6;

  private final Map<Key, Table> tables = new LinkedHashMap<>(FEWEST_TABLES, 0.75f, true);
  private final @Nullable Consumer<String> staleResults;
  private ClusterSnapshot snapshot = ClusterSnapshot.EMPTY;
  /** The indexes of the latest changed nodes: a ring, by {@link #clock}. */
  private int[] log = new int[0];
  private long[] changedAt = new long[0];
  private long allChangedAt;
  private long clock;

  private record Key(Object owner, Object signature) {}

  /**
   * Creates an empty cache that listens to the changes which a node's own object does not show.
   *
   * @param staleResults if present, each hit is computed again, and this receives a message for each that differs
   */
  public NodeResultCache(NodeChanges changes, @Nullable Consumer<String> staleResults) {
    this.staleResults = staleResults;
    changes.addListener(this);
  }

  boolean verifiesHits() {
    return staleResults != null;
  }

  /** Reports a hit that differs from the plugin's present result. The method is {@code filter} or {@code score}. */
  void reportStale(String plugin, String method, PodInfo pod, NodeInfo node, Object cached, Object fresh) {
    if (staleResults != null) {
      staleResults
          .accept(("plugin %s has a wrong %2$sSignature: for pod %3$s on node %4$s the cached result is %5$s, but %2$s returns %6$s. "
              + "Add what the result depends on to the signature, or call handle.nodeChanges() when it changes. "
              + "If the result depends on the pod, the plugin must not implement NodeOnly")
              .formatted(plugin, method, pod.key(), node.name(), cached, fresh));
    }
  }

  /** Starts a search: indexes refer to this snapshot from now on. */
  public void use(ClusterSnapshot current) {
    if (current.hasOrderOf(snapshot)) {
      current.nodes().forEachDifference(snapshot.nodes(), this::changed);
    } else {
      log = new int[current.nodes().size()];
      changedAt = new long[log.length];
      allChanged();
      while (tables.size() > maxTables()) {
        evictLeastRecentlyUsed();
      }
    }
    snapshot = current;
  }

  private void changed(int index) {
    changedAt[index] = ++clock;
    log[(int) (clock % log.length)] = index;
  }

  @Override
  public void changed(String node) {
    int index = snapshot.indexOf(node);
    if (index >= 0) {
      changed(index);
    }
  }

  @Override
  public void allChanged() {
    allChangedAt = ++clock;
  }

  List<NodeInfo> nodes() {
    return snapshot.nodes();
  }

  /** Returns the index of a node, or -1. */
  int indexOf(@Nullable String node) {
    return node == null ? -1 : snapshot.indexOf(node);
  }

  boolean hasTable(Object owner, Object signature) {
    return tables.containsKey(new Key(owner, signature));
  }

  /** Returns the owner's results for a signature. Later calls may recycle the table, but not the next few. */
  Table table(Object owner, Object signature) {
    Key key = new Key(owner, signature);
    Table table = tables.get(key);
    if (table == null) {
      table = tables.size() < maxTables() ? new Table() : evictLeastRecentlyUsed();
      table.upToDateAt = -1;
      tables.put(key, table);
    }
    table.catchUp();
    return table;
  }

  /** Returns the time of the latest change, for {@link #forEachChangeSince}. */
  long clock() {
    return clock;
  }

  /** Visits the indexes of the nodes that have changed after a time. Returns false, having visited none, if all count as changed. */
  boolean forEachChangeSince(long since, IntConsumer visitor) {
    if (since < allChangedAt) {
      return false;
    }
    if (clock - since <= log.length) {
      for (long time = since + 1; time <= clock; time++) {
        visitor.accept(log[(int) (time % log.length)]);
      }
    } else {
      for (int index = 0; index < changedAt.length; index++) {
        if (changedAt[index] > since) {
          visitor.accept(index);
        }
      }
    }
    return true;
  }

  private int maxTables() {
    return Math.max(FEWEST_TABLES, Math.min(MOST_TABLES, MAX_ENTRIES / Math.max(1, log.length)));
  }

  private Table evictLeastRecentlyUsed() {
    Iterator<Table> iterator = tables.values().iterator();
    Table eldest = iterator.next();
    iterator.remove();
    return eldest;
  }

  /** A number for each node index, and a status for the nodes that are rejected. */
  final class Table {
    private long[] valid = new long[0];
    private long[] rejected = new long[0];
    private long[] scores = new long[0];
    private @Nullable Status[] statuses = new Status[0];
    private long upToDateAt;

    private void catchUp() {
      if (!forEachChangeSince(upToDateAt, this::remove)) {
        clear();
      }
      upToDateAt = clock;
    }

    private void clear() {
      if (scores.length < log.length) {
        scores = new long[Math.max(log.length, scores.length + scores.length / 8)];
        valid = new long[scores.length / Long.SIZE + 1];
        rejected = new long[valid.length];
        statuses = new Status[0];
      }
      Arrays.fill(valid, 0);
    }

    private void remove(int index) {
      valid[index >>> WORD] &= ~(1L << index);
    }

    boolean contains(int index) {
      return (valid[index >>> WORD] & (1L << index)) != 0;
    }

    /** Returns the score of a node that the table {@link #contains}. */
    long score(int index) {
      return scores[index];
    }

    @Nullable Status status(int index) {
      return (valid[index >>> WORD] & rejected[index >>> WORD] & (1L << index)) != 0 ? statuses[index] : null;
    }

    void put(int index, long score) {
      scores[index] = score;
      valid[index >>> WORD] |= 1L << index;
      rejected[index >>> WORD] &= ~(1L << index);
    }

    void put(int index, long score, @Nullable Status status) {
      put(index, score);
      if (statuses.length == 0) {
        statuses = new Status[scores.length];
      }
      statuses[index] = status;
      rejected[index >>> WORD] |= 1L << index;
    }

    /** Copies the nodes' scores from a position on, up to the first node without an entry, and returns that position. */
    int copyScores(FeasibleNodes nodes, int from, long[] into) {
      int position = from;
      for (; position < nodes.size() && contains(nodes.snapshotIndex(position)); position++) {
        into[position] = scores[nodes.snapshotIndex(position)];
      }
      return position;
    }

    /**
     * Adds the nodes that are not rejected to the list, 64 indexes at a time. Stops at the end, at the first node without an entry, or
     * when the list is full, and returns the next index.
     */
    int addAccepted(int from, int end, FeasibleNodes into) {
      int index = from;
      while (index < end) {
        int run = Math.min(Long.numberOfTrailingZeros(~(valid[index >>> WORD] >>> index)), end - index);
        if (run == 0) {
          break;
        }
        into.foundAll(index, (~rejected[index >>> WORD] >>> index) & (-1L >>> -run));
        if (into.isFull()) {
          return into.snapshotIndex(into.size() - 1) + 1;
        }
        index += run;
      }
      return index;
    }

    /** Adds the nodes at these indexes to the list, up to the first that is rejected or has no entry, and returns the next position. */
    int addWhileAccepted(int[] indexes, int from, int end, FeasibleNodes into) {
      int position = from;
      for (; position < end && !into.isFull(); position++) {
        int index = indexes[position];
        if ((valid[index >>> WORD] & ~rejected[index >>> WORD] & (1L << index)) == 0) {
          break;
        }
        into.found(index);
      }
      return position;
    }
  }
}
