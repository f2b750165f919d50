package io.berth.services.internal.counted;

import io.berth.framework.SnapshotDelta;
import io.berth.framework.model.NodeInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The domain of each node. That of a deleted node is remembered, since what its pods had of a rack is not free until it is released. */
final class NodeDomains {
  private final String label;
  private final Map<String, String> byNode = new HashMap<>();
  private final Map<String, String> byDeletedNode = new HashMap<>();
  private Set<String> all = Set.of();

  NodeDomains(String label) {
    this.label = Objects.requireNonNull(label, "label");
  }

  /** Follows a change of the snapshot, and returns whether any node has entered or left a domain. */
  boolean follow(SnapshotDelta delta) {
    boolean changed = false;
    for (SnapshotDelta.NodeChange change : delta.nodes()) {
      if (change.nodeChanged()) {
        changed |= set(change.name(), change.after());
      }
    }
    if (changed) {
      all = new TreeSet<>(byNode.values());
    }
    return changed;
  }

  private boolean set(String name, @Nullable NodeInfo node) {
    String after = node == null ? null : of(node);
    String before = after == null ? byNode.remove(name) : byNode.put(name, after);
    if (node == null && before != null) {
      byDeletedNode.put(name, before);
    }
    return !Objects.equals(before, after);
  }

  /** Forgets the deleted nodes on which nothing is in use. */
  void forgetDeletedExcept(Predicate<String> isInUse) {
    byDeletedNode.keySet().removeIf(isInUse.negate());
  }

  /** Returns the domains that have a node. */
  Set<String> all() {
    return all;
  }

  @Nullable String of(NodeInfo node) {
    return node.labels().get(label);
  }

  /** Returns these amounts by domain. One that names no domain is in that of the node, if the node has one. */
  Map<String, Long> assign(String node, Map<String, Long> amounts) {
    Map<String, Long> byDomain = new HashMap<>(amounts);
    Long ofNode = byDomain.remove(Count.ONLY_POOL);
    String domain = byNode.getOrDefault(node, byDeletedNode.get(node));
    if (ofNode != null && domain != null) {
      byDomain.merge(domain, ofNode, Long::sum);
    }
    return byDomain;
  }
}
