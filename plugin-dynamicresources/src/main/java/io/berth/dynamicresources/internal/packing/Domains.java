package io.berth.dynamicresources.internal.packing;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.services.internal.ports.ClusterFacts;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
  private static final Use NONE = new Use(0, 0);

  private final Handle handle;
  private final ClusterFacts clusterFacts;
  private final Map<String, Counted> byNode = new HashMap<>();
  /** By the values of the levels' labels, from the widest down to the domain. */
  private final Map<List<String>, Use> byDomain = new HashMap<>();
  private final Set<String> changed = new HashSet<>();
  /** The rollback of a trial reports the nodes whose pods it restores, but not those of which it restores only devices. */
  private final Set<String> readInTrial = new HashSet<>();
  private List<String> levels = List.of();

  /** GPUs in millionths. */
  private record Use(long used, long size) {
    Use plus(Use other, int sign) {
      return new Use(used + sign * other.used, size + sign * other.size);
    }

    int compareFraction(Use other) {
      return BigInteger.valueOf(used).multiply(BigInteger.valueOf(other.size))
          .compareTo(BigInteger.valueOf(other.used).multiply(BigInteger.valueOf(size)));
    }
  }

  private record Counted(List<String> path, Use use) {}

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
    for (String name : changed) {
      Counted before = byNode.remove(name);
      if (before != null) {
        count(before, -1);
      }
      NodeInfo node = handle.snapshot().node(name);
      if (node != null) {
        NodeState state = states.apply(node);
        var after = new Counted(pathOf(node), new Use(state.size() - state.free(), state.size()));
        byNode.put(name, after);
        count(after, 1);
      }
    }
    changed.clear();
    return !levels.isEmpty();
  }

  private List<String> pathOf(NodeInfo node) {
    return levels.stream().takeWhile(node.labels()::containsKey).map(level -> node.labels().getOrDefault(level, "")).toList();
  }

  private void count(Counted node, int sign) {
    for (int depth = 1; depth <= node.path.size(); depth++) {
      List<String> domain = node.path.subList(0, depth);
      byDomain.put(domain, byDomain.getOrDefault(domain, NONE).plus(node.use, sign));
      byDomain.remove(domain, NONE);
    }
  }

  /** Returns the order of nodes with GPUs, those in the fullest domain first. */
  Comparator<NodeInfo> fullestFirst() {
    Map<List<String>, List<Use>> known = new HashMap<>();
    Function<NodeInfo, List<Use>> uses = node -> {
      Counted counted = byNode.get(node.name());
      return known.computeIfAbsent(counted == null ? pathOf(node) : counted.path, this::narrowestFirst);
    };
    return Comparator.comparing(uses, Domains::compare).reversed();
  }

  private List<Use> narrowestFirst(List<String> path) {
    List<Use> uses = new ArrayList<>();
    for (int depth = levels.size(); depth > 0; depth--) {
      uses.add(depth > path.size() ? OUTSIDE : byDomain.getOrDefault(path.subList(0, depth), NONE));
    }
    return uses;
  }

  private static int compare(List<Use> one, List<Use> other) {
    for (int i = 0; i < one.size(); i++) {
      int order = one.get(i).equals(other.get(i)) ? 0 : one.get(i).compareFraction(other.get(i));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }
}
