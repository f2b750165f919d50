package io.berth.whatif.internal.report;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.internal.ClaimedResources;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.result.NodeUsage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What nodes have and what their pods take of it, by requests.
 *
 * @param nodes node by node
 */
public record Utilisation(List<NodeUse> nodes) {

  public Utilisation {
    nodes = List.copyOf(nodes);
  }

  /**
   * One node.
   *
   * @param pods how many pods are on it
   * @param allowedPods how many it takes
   */
  public record NodeUse(String node, Resources allocatable, Resources requested, long pods, long allowedPods) implements NodeUsage {

    /** Adds what the pod requests of the node; what claims give it is reported with the devices. */
    private NodeUse plus(Resources requests) {
      return new NodeUse(node, allocatable, requested.plus(requests), pods + 1, allowedPods);
    }

    /** Exact at any size, as are sums over nodes. */
    BigInteger allocatable(ResourceName name) {
      return name == ResourceName.PODS ? BigInteger.valueOf(allowedPods) : allocatable.getExact(name);
    }

    BigInteger requested(ResourceName name) {
      return name == ResourceName.PODS ? BigInteger.valueOf(pods) : requested.getExact(name);
    }

    /** Whether it has any of it, or its pods take any. */
    boolean concerns(ResourceName name) {
      return allocatable(name).signum() != 0 || requested(name).signum() != 0;
    }
  }

  /** The same and further nodes that have nothing. */
  public Utilisation with(List<String> names) {
    var more = new ArrayList<>(nodes);
    names.forEach(name -> more.add(new NodeUse(name, Resources.EMPTY, Resources.EMPTY, 0, 0)));
    return new Utilisation(more);
  }

  /** All nodes together, under a name. */
  NodeUse total(String name) {
    Resources allocatable = Resources.EMPTY;
    Resources requested = Resources.EMPTY;
    long pods = 0;
    long allowed = 0;
    for (NodeUse node : nodes) {
      allocatable = allocatable.plus(node.allocatable);
      requested = requested.plus(node.requested);
      pods += node.pods;
      allowed += node.allowedPods;
    }
    return new NodeUse(name, allocatable, requested, pods, allowed);
  }

  /** The resources that any node has or any pod takes: CPU, memory and pods first, the others by name. */
  List<ResourceName> resources() {
    var others = new TreeSet<ResourceName>();
    for (NodeUse node : nodes) {
      others.addAll(node.allocatable.names());
      others.addAll(node.requested.names());
    }
    var names = new ArrayList<>(List.of(ResourceName.CPU, ResourceName.MEMORY, ResourceName.PODS));
    others.removeAll(names);
    names.addAll(others);
    return List.copyOf(names);
  }

  /** How much of it is taken, in percent; 0 when there is none of it. */
  static double percent(BigInteger requested, BigInteger allocatable) {
    return allocatable.signum() == 0 ? 0 : 100 * (requested.doubleValue() / allocatable.doubleValue());
  }

  /** What every node has and what its pods take, in the order of the given nodes; one that is not there has nothing. */
  public static Utilisation of(InMemoryCluster cluster, List<String> nodes, Function<Pod, Resources> requests) {
    Map<String, NodeUse> uses = new LinkedHashMap<>();
    for (String name : nodes) {
      Node node = cluster.node(name);
      NodeInfo info = node == null ? NodeInfo.missing(name) : NodeInfo.of(node);
      uses.put(name, new NodeUse(name, info.allocatable(), Resources.EMPTY, 0, info.allowedPodNumber()));
    }
    for (Pod pod : cluster.list(ResourceKind.PODS)) {
      if (!PodPhases.isFinished(pod)) {
        uses.computeIfPresent(PodStates.node(pod), (name, use) -> use.plus(requests.apply(pod)));
      }
    }
    return new Utilisation(List.copyOf(uses.values()));
  }

  /** Returns what pods take of their nodes by the rule. A pod that does not change during a run is read only once. */
  public static Function<Pod, Resources> requestsBy(EffectiveRequests rule) {
    var known = new IdentityHashMap<Pod, Resources>();
    return pod -> known.computeIfAbsent(pod, same -> ClaimedResources.without(pod, rule.of(pod).onNode()));
  }
}
