package io.berth.whatif.internal.questions;

import io.berth.app.workload.internal.Fields;
import io.berth.app.workload.internal.PodHistory.Replica;
import io.berth.app.workload.internal.PodStates;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.gpus.GpuNames;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.NodeTaint;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.NodeTemplate;
import io.berth.whatif.internal.report.TableReport;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that are still starting and that pending pods would use, each with a phrase that says so. An autoscaler has often added such a
 * node for those very pods, so a plan must not call it removable.
 *
 * <p>The scheduler first places what fits as the cluster is. Then the starting nodes become ready and lose their startup taints, and it
 * places more. GPUs that a node does not offer yet cannot be simulated, since their number is unknown. So each pod that still waits for
 * GPUs keeps one such node, if the node suits it otherwise.
 */
public final class StartingNodesQuestion implements CapacityQuestion<Map<String, String>> {
  /** The keys of labels and taints by which clouds, autoscalers and the GPU operator mark a node with GPUs. */
  private static final Pattern GPU_MARK =
      Pattern.compile(".*[/-]accelerator|accelerator|.*/gpu(\\.present|\\.product)?|.*-gpu-(count|name)");

  /** Returns whether the question is worth a simulation: a pod is pending, and a node is starting. */
  public static boolean arisesIn(InMemoryCluster cluster) {
    return cluster.list(ResourceKind.PODS).stream().anyMatch(pod -> !PodStates.isBound(pod) && PodStates.isActive(pod))
        && (cluster.list(ResourceKind.NODES).stream().anyMatch(StartingNodesQuestion::isStarting) || !awaitingGpus(cluster).isEmpty());
  }

  @Override
  public Map<String, String> answer(Inquiry inquiry) {
    Set<String> starting = inquiry.input().nodes().stream().map(manifest -> (Node) manifest.object())
        .filter(StartingNodesQuestion::isStarting)
        .map(node -> node.getMetadata().getName())
        .collect(Collectors.toCollection(TreeSet::new));
    Simulation simulation = inquiry.withoutEvictions().start(starting);
    InMemoryCluster cluster = simulation.world().cluster();
    for (String name : starting) {
      cluster.update(started(Objects.requireNonNull(cluster.node(name))));
      simulation.controlPlane().nodes().cordon(name, false);
    }
    simulation.settle();

    List<NodeInfo> withoutGpus = new ArrayList<>(awaitingGpus(cluster));
    Map<String, List<String>> users = new TreeMap<>();
    for (Replica replica : simulation.controlPlane().history().toPlace()) {
      Pod pod = replica.pod();
      if (replica.isGone() || NodeTemplate.isNodeAgent(pod) || (PodStates.isBound(pod) && !starting.contains(PodStates.node(pod)))) {
        continue;
      }
      Optional<String> node = PodStates.isBound(pod)
          ? Optional.of(PodStates.node(pod))
          : takeOneFor(PodInfo.of(pod, simulation.world().requests()), withoutGpus);
      node.ifPresent(name -> users.computeIfAbsent(name, unused -> new ArrayList<>()).add(Workloads.key(pod)));
    }
    Map<String, String> reasons = new TreeMap<>();
    users.forEach((node, pods) -> reasons.put(node, "is still starting, and " + TableReport.names(pods) + " would use it"));
    return reasons;
  }

  private static boolean isStarting(Node node) {
    boolean cordoned = node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    return !cordoned && (taints(node).anyMatch(NodeTemplate::isStartupTaint) || conditions(node).anyMatch(StartingNodesQuestion::passes));
  }

  /** A node whose readiness is unknown has stopped reporting, and is not starting. */
  private static boolean passes(NodeCondition condition) {
    return ("Ready".equals(condition.getType()) && "False".equals(condition.getStatus()))
        || ("NetworkUnavailable".equals(condition.getType()) && "True".equals(condition.getStatus()));
  }

  private static Node started(Node node) {
    Node untainted = Fields.with(node, "spec.taints", taints(node).filter(taint -> !NodeTemplate.isStartupTaint(taint)).toList());
    return Fields.with(untainted, "status.conditions", conditions(node).filter(condition -> !passes(condition)).toList());
  }

  /** Returns the nodes that are marked as having GPUs, or list them with a count of 0, and offer none. */
  private static List<NodeInfo> awaitingGpus(InMemoryCluster cluster) {
    Set<String> withSlices = cluster.list(ResourceKind.RESOURCE_SLICES).stream()
        .filter(slice -> GpuNames.USUAL.isDriver(slice.getSpec().getDriver()) && !slice.getSpec().getDevices().isEmpty())
        .map(slice -> String.valueOf(slice.getSpec().getNodeName()))
        .collect(Collectors.toSet());
    return cluster.list(ResourceKind.NODES).stream().filter(StartingNodesQuestion::isMarkedForGpus).map(NodeInfo::of)
        .filter(node -> !node.unschedulable() && !withSlices.contains(node.name()))
        .filter(node -> GpuNames.USUAL.count(node.allocatable()).signum() == 0)
        .toList();
  }

  private static boolean isMarkedForGpus(Node node) {
    Stream<String> labels =
        node.getMetadata().getLabels().entrySet().stream().filter(label -> !"false".equals(label.getValue())).map(Map.Entry::getKey);
    Stream<String> resources = Stream.ofNullable(node.getStatus()).flatMap(status -> status.getAllocatable().keySet().stream());
    return Stream.of(labels, taints(node).map(Taint::getKey), resources).flatMap(keys -> keys).anyMatch(GPU_MARK.asMatchPredicate());
  }

  /** Removes the first of the nodes that would suit the pod once it offers its GPUs, and returns its name. */
  private static Optional<String> takeOneFor(PodInfo pod, List<NodeInfo> withoutGpus) {
    Resources requests = pod.resources().incoming();
    if (GpuNames.USUAL.count(requests).signum() == 0 && pod.pod().getSpec().getResourceClaims().isEmpty()) {
      return Optional.empty();
    }
    List<ResourceName> others = requests.names().stream().filter(name -> !GpuNames.USUAL.isResource(name)).toList();
    for (NodeInfo node : withoutGpus) {
      if (pod.requiredNodeAffinity().matches(node.name(), node.labels())
          && pod.tolerations().firstUntolerated(node.taints(), NodeTaint::preventsScheduling) == null
          && others.stream().allMatch(name -> requests.get(name) <= node.allocatable().get(name))) {
        withoutGpus.remove(node);
        return Optional.of(node.name());
      }
    }
    return Optional.empty();
  }

  private static Stream<Taint> taints(Node node) {
    return Stream.ofNullable(node.getSpec()).flatMap(spec -> spec.getTaints().stream());
  }

  private static Stream<NodeCondition> conditions(Node node) {
    return Stream.ofNullable(node.getStatus()).flatMap(status -> status.getConditions().stream());
  }
}
