package io.berth.dynamicresources.internal.packing;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.services.internal.ports.ClusterFacts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;

/**
 * The fraction of GPUs in use in each domain of the cluster's topology. Only the nodes that have changed are read again.
 *
 * <p>Nodes are compared by their narrowest domains first. For example, with zones and racks, an empty node beside a full one comes before
 * the nodes of an empty rack, and of two empty racks the one in the fuller zone comes first. A node outside the topology can serve no
 * gang that needs a domain, so it comes before all others.
 */
final class Domains {
  /** For nodes without a level's label. */
  private static final Use OUTSIDE = new Use(1, 1);

  private final Handle handle;
  private final ClusterFacts clusterFacts;
  private final Map<String, Counted> byNode = new HashMap<>();
  /** By the values of the levels' labels, from the widest down to the domain. */
  private final Map<List<String>, Use> byDomain = new HashMap<>();
  private final SequencedSet<String> changed = new LinkedHashSet<>();
  /** The rollback of a trial reports the nodes whose pods it restores, but not those of which it restores only devices. */
  private final Set<String> readInTrial = new HashSet<>();
  private List<String> levels = List.of();

  /** The sums of a domain's nodes, with GPUs in millionths. */
  private static final class Use {
    long used;
    long size;
    int nodes;

    Use(long used, long size) {
      this.used = used;
      this.size = size;
    }

    /** Compares the cross products, which need more than 64 bits. */
    int compareFraction(Use other) {
      int high = Long.compare(Math.multiplyHigh(used, other.size), Math.multiplyHigh(other.used, size));
      return high == 0 ? Long.compareUnsigned(used * other.size, other.used * size) : high;
    }
  }

  /** A node's domains. The natural order has the fullest first, and is not consistent with equals. */
  static final class Place implements Comparable<Place> {
    private final Use[] narrowestFirst;

    private Place(Use[] narrowestFirst) {
      this.narrowestFirst = narrowestFirst;
    }

    @Override
    public int compareTo(Place other) {
      int order = 0;
      for (int i = 0; order == 0 && i < narrowestFirst.length; i++) {
        order = other.narrowestFirst[i].compareFraction(narrowestFirst[i]);
      }
      return order;
    }
  }

  /** The GPUs with which a node is in the sums of its domains. */
  private record Counted(List<String> path, long used, long size, Place place) {}

  Domains(Handle handle, ClusterFacts clusterFacts) {
    this.handle = handle;
    this.clusterFacts = clusterFacts;
  }

  void changed(String node) {
    if (!levels.isEmpty()) {
      changed.add(node);
    }
  }

  void allChanged() {
    levels = List.of();
  }

  /** Catches up with the snapshot, and returns whether the cluster has a topology. */
  boolean update(Function<NodeInfo, NodeState> states) {
    if (!levels.equals(clusterFacts.topologyLevels())) {
      levels = clusterFacts.topologyLevels();
      byNode.clear();
      byDomain.clear();
      handle.snapshot().nodes().forEach(node -> changed(node.name()));
    }
    if (handle.planning().isInTrial()) {
      readInTrial.addAll(changed);
    } else {
      changed.addAll(readInTrial);
      readInTrial.clear();
    }
    while (!changed.isEmpty()) { // clear() would cost as much as the largest set so far
      String name = changed.removeFirst();
      Counted before = byNode.remove(name);
      if (before != null) {
        subtract(before);
      }
      NodeInfo node = handle.snapshot().node(name);
      if (node != null) {
        byNode.put(name, add(pathOf(node), states.apply(node)));
      }
    }
    return !levels.isEmpty();
  }

  private List<String> pathOf(NodeInfo node) {
    return levels.stream().takeWhile(node.labels()::containsKey).map(level -> node.labels().getOrDefault(level, "")).toList();
  }

  private Counted add(List<String> path, NodeState node) {
    long used = node.size() - node.free();
    for (int depth = 1; depth <= path.size(); depth++) {
      Use domain = byDomain.computeIfAbsent(path.subList(0, depth), _ -> new Use(0, 0));
      domain.used += used;
      domain.size += node.size();
      domain.nodes++;
    }
    return new Counted(path, used, node.size(), placeAt(path));
  }

  private void subtract(Counted node) {
    for (int depth = 1; depth <= node.path.size(); depth++) {
      byDomain.computeIfPresent(node.path.subList(0, depth), (_, domain) -> {
        domain.used -= node.used;
        domain.size -= node.size;
        domain.nodes--;
        return domain.nodes == 0 ? null : domain;
      });
    }
  }

  /** Returns the domains of a node with GPUs, after {@link #update}. */
  Place placeOf(NodeInfo node) {
    Counted counted = byNode.get(node.name());
    return counted == null ? placeAt(pathOf(node)) : counted.place;
  }

  private Place placeAt(List<String> path) {
    var uses = new Use[levels.size()];
    for (int depth = 1; depth <= uses.length; depth++) {
      uses[uses.length - depth] = depth > path.size() ? OUTSIDE : byDomain.getOrDefault(path.subList(0, depth), new Use(0, 0));
    }
    return new Place(uses);
  }
}
