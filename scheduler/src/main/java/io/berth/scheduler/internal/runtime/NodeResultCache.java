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
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of Filter and Score by pod signature and node index, until the node changes.
 *
 * <p>Validity is decided by a logical clock: an entry counts if it is no older than its node's last change and than its table. So invalidating a node
 * and recycling a table are O(1), and a hit reads only arrays, never the node. Confined to the scheduling thread.
 */
public final class NodeResultCache implements NodeChanges.Listener {
  /** A pod uses up to two tables for Filter and one for each Score plugin. A table takes 20 bytes a node. */
  private static final int MAX_ENTRIES = 1_000_000;
  private static final int FEWEST_TABLES = 64;
  private static final int MOST_TABLES = 1024;

  private final Map<Key, Table> tables = new LinkedHashMap<>(FEWEST_TABLES, 0.75f, true);
  private final @Nullable Consumer<String> staleResults;
  private ClusterSnapshot snapshot = ClusterSnapshot.EMPTY;
  private NodeInfo[] observed = new NodeInfo[0];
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
              + "Add what the result depends on to the signature, or call handle.nodeChanges() when it changes")
              .formatted(plugin, method, pod.key(), node.name(), cached, fresh));
    }
  }

  /** Starts a search: indexes refer to this snapshot from now on. */
  public void use(ClusterSnapshot current) {
    if (!current.hasOrderOf(snapshot)) {
      observed = new NodeInfo[current.nodes().size()];
      changedAt = new long[observed.length];
      while (tables.size() > maxTables()) {
        evictLeastRecentlyUsed();
      }
    }
    snapshot = current;
  }

  /** Invalidates the node's entries if it has changed. A search calls this for each node before it reads an entry of that node. */
  @SuppressWarnings("ReferenceEquality") // a NodeInfo is immutable, and identity does not read it
  public void observe(int index, NodeInfo node) {
    if (observed[index] != node) {
      observed[index] = node;
      changedAt[index] = ++clock;
    }
  }

  @Override
  public void changed(String node) {
    int index = snapshot.indexOf(node);
    if (index >= 0) {
      changedAt[index] = ++clock;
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
      table.validFrom = ++clock;
      tables.put(key, table);
    }
    table.validFrom = Math.max(table.validFrom, allChangedAt);
    table.ensureCapacity(observed.length);
    return table;
  }

  private int maxTables() {
    return Math.max(FEWEST_TABLES, Math.min(MOST_TABLES, MAX_ENTRIES / Math.max(1, observed.length)));
  }

  private Table evictLeastRecentlyUsed() {
    Iterator<Table> iterator = tables.values().iterator();
    Table eldest = iterator.next();
    iterator.remove();
    return eldest;
  }

  /** Scores or statuses by node index. */
  final class Table {
    private long[] storedAt = new long[0];
    private long[] scores = new long[0];
    private @Nullable Status[] statuses = new Status[0];
    private long validFrom;

    private void ensureCapacity(int nodes) {
      if (storedAt.length < nodes) {
        int capacity = Math.max(nodes, storedAt.length + storedAt.length / 8);
        storedAt = Arrays.copyOf(storedAt, capacity);
        scores = Arrays.copyOf(scores, capacity);
        statuses = Arrays.copyOf(statuses, capacity);
      }
    }

    boolean contains(int index) {
      return storedAt[index] >= changedAt[index] && storedAt[index] >= validFrom;
    }

    /** Returns the score of a node that the table {@link #contains}. */
    long score(int index) {
      return scores[index];
    }

    @Nullable Status status(int index) {
      return contains(index) ? statuses[index] : null;
    }

    void put(int index, long score) {
      scores[index] = score;
      storedAt[index] = clock;
    }

    void put(int index, long score, @Nullable Status status) {
      statuses[index] = status;
      put(index, score);
    }
  }
}
