package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Facts about kinds that only one plugin watches: the labels of namespaces, the levels of the topology, and the claims that only one pod
 * may use. For the scheduler's thread.
 */
public final class ClusterFacts {
  private Function<String, Map<String, String>> namespaces = name -> Map.of("kubernetes.io/metadata.name", name);
  private List<String> topologyLevels = List.of();
  private Function<PodInfo, List<String>> exclusiveClaims = pod -> List.of();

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

  public void readExclusiveClaimsFrom(Function<PodInfo, List<String>> namesByPod) {
    exclusiveClaims = namesByPod;
  }

  /** Returns the names of the pod's {@code ReadWriteOncePod} claims. Empty without the plugin that enforces this mode. */
  public List<String> exclusiveClaimsOf(PodInfo pod) {
    return exclusiveClaims.apply(pod);
  }
}
