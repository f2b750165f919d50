package io.berth.services.internal.ports;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The labels on kinds that only one plugin watches: those of namespaces, and the levels of the topology. For the scheduler's thread. */
public final class ClusterLabels {
  private Function<String, Map<String, String>> namespaces = name -> Map.of("kubernetes.io/metadata.name", name);
  private List<String> topologyLevels = List.of();

  public void readNamespacesFrom(Function<String, Map<String, String>> labelsByName) {
    namespaces = labelsByName;
  }

  /** Returns the labels of a namespace. Without the plugin for pod affinities, only the name label is known. */
  public Map<String, String> ofNamespace(String name) {
    return namespaces.apply(name);
  }

  public void setTopologyLevels(List<String> keys) {
    topologyLevels = List.copyOf(keys);
  }

  /** Returns the keys of the node labels that name the domains, the widest first. Empty if the cluster has no topology. */
  public List<String> topologyLevels() {
    return topologyLevels;
  }
}
