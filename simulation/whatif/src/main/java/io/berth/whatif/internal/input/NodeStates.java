package io.berth.whatif.internal.input;

import io.berth.app.workload.internal.Fields;
import io.berth.app.workload.internal.Kubelets;
import io.berth.app.workload.internal.NodeOperations;
import io.berth.framework.internal.gpus.GpuNames;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.selector.NodeTaint;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises the nodes that have not started, that have failed, or that are being removed. */
public final class NodeStates {

  /** The beginnings of taints that are removed when a node has started. */
  private static final List<String> STARTUP_TAINTS = List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/network-unavailable",
      "node.cloudprovider.kubernetes.io/uninitialized", "karpenter.sh/unregistered", "startup-taint.cluster-autoscaler.kubernetes.io/",
      "ignore-taint.cluster-autoscaler.kubernetes.io/");

  /** The ending of the taints that network and storage agents remove when they have started. */
  private static final String AGENT_TAINT = "/agent-not-ready";

  /** The taints that announce a node's end. {@code DeletionCandidateOfClusterAutoscaler} does not: such a node often stays. */
  private static final Set<String> REMOVAL_TAINTS = Set.of(
      "ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption", "cloud.google.com/impending-node-termination");

  private static final Set<String> FAILURE_TAINTS = Set.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");

  /** The keys of labels and taints by which clouds, autoscalers and the GPU operator mark a node with GPUs. */
  private static final Pattern GPU_MARK =
      Pattern.compile(".*[/-]accelerator|accelerator|.*/gpu(\\.present|\\.product)?|.*-gpu-(count|name)");

  private NodeStates() {}

  static boolean isStartupTaint(Taint taint) {
    return STARTUP_TAINTS.stream().anyMatch(taint.getKey()::startsWith) || taint.getKey().endsWith(AGENT_TAINT);
  }

  static boolean isRemovalTaint(Taint taint) {
    return REMOVAL_TAINTS.contains(taint.getKey());
  }

  static boolean isLeaving(Node node) {
    return node.isMarkedForDeletion() || taints(node).anyMatch(NodeStates::isRemovalTaint);
  }

  /** Returns whether the node's pods are evicted when their tolerations end, unless it becomes ready first. */
  static boolean hasFailed(Node node) {
    return taints(node).anyMatch(taint -> FAILURE_TAINTS.contains(taint.getKey()) && NodeTaint.NO_EXECUTE.equals(taint.getEffect()));
  }

  /** Returns whether the node looks like one that starts. An unreachable node has stopped reporting, and does not. */
  static boolean hasNotStarted(Node node) {
    return !NodeOperations.isCordoned(node) && !Kubelets.isUnreachable(node)
        && (taints(node).anyMatch(NodeStates::isStartupTaint) || conditions(node).anyMatch(NodeStates::endsWithStart));
  }

  private static boolean endsWithStart(NodeCondition condition) {
    return ("Ready".equals(condition.getType()) && "False".equals(condition.getStatus()))
        || ("NetworkUnavailable".equals(condition.getType()) && "True".equals(condition.getStatus()));
  }

  /** Returns the node without the taints and conditions of its start. */
  public static Node started(Node node) {
    Node untainted = Fields.with(node, "spec.taints", taints(node).filter(taint -> !isStartupTaint(taint)).toList());
    return Fields.with(untainted, "status.conditions", conditions(node).filter(condition -> !endsWithStart(condition)).toList());
  }

  /** Returns the nodes that are marked as having GPUs, or list them with a count of 0, and offer none. */
  static List<Node> awaitingGpus(List<Node> nodes, List<ResourceSlice> slices) {
    Set<String> withSlices = slices.stream()
        .filter(slice -> GpuNames.USUAL.isDriver(slice.getSpec().getDriver()) && !slice.getSpec().getDevices().isEmpty())
        .map(slice -> String.valueOf(slice.getSpec().getNodeName()))
        .collect(Collectors.toSet());
    return nodes.stream().filter(NodeStates::isMarkedForGpus)
        .filter(node -> !NodeOperations.isCordoned(node) && !withSlices.contains(node.getMetadata().getName()))
        .filter(node -> GpuNames.USUAL.count(NodeInfo.of(node).allocatable()).signum() == 0)
        .toList();
  }

  private static boolean isMarkedForGpus(Node node) {
    Stream<String> labels =
        node.getMetadata().getLabels().entrySet().stream().filter(label -> !"false".equals(label.getValue())).map(Map.Entry::getKey);
    Stream<String> resources = Stream.ofNullable(node.getStatus()).flatMap(status -> status.getAllocatable().keySet().stream());
    return Stream.of(labels, taints(node).map(Taint::getKey), resources).flatMap(keys -> keys).anyMatch(GPU_MARK.asMatchPredicate());
  }

  private static Stream<Taint> taints(Node node) {
    return Stream.ofNullable(node.getSpec()).flatMap(spec -> spec.getTaints().stream());
  }

  private static Stream<NodeCondition> conditions(Node node) {
    return Stream.ofNullable(node.getStatus()).flatMap(status -> status.getConditions().stream());
  }
}
