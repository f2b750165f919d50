package io.berth.simulator;

import io.berth.simulator.internal.PodClaims;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The present faults of all nodes, by node name. Thread-safe, and kept when the kubelets restart. */
final class NodeFaults {
  private final Map<String, NodeFault.RefusesPods> refusing = new HashMap<>();
  private final Set<String> withoutSandboxes = new HashSet<>();
  private final Set<String> neverEnding = new HashSet<>();

  synchronized void add(String node, NodeFault fault) {
    switch (fault) {
      case NodeFault.RefusesPods refusal -> refusing.put(node, refusal);
      case NodeFault.NoSandbox _ -> withoutSandboxes.add(node);
      case NodeFault.NeverEndsPods _ -> neverEnding.add(node);
    }
  }

  synchronized void clear(String node) {
    refusing.remove(node);
    withoutSandboxes.remove(node);
    neverEnding.remove(node);
  }

  synchronized boolean makesNoSandbox(String node) {
    return withoutSandboxes.contains(node);
  }

  synchronized boolean neverEndsPods(String node) {
    return neverEnding.contains(node);
  }

  /** Returns why the node refuses a new pod, or null. Each refusal counts towards the fault's limit. */
  synchronized NodeLedger.@Nullable Rejection refuse(String node, Pod pod) {
    NodeFault.RefusesPods fault = refusing.get(node);
    if (fault == null || (fault.onlyGpus() && !usesDevices(pod))) {
      return null;
    }
    fault.count().ifPresent(left -> refusing.compute(node, (_, _) -> left == 1 ? null : fault.withCount(left - 1)));
    return new NodeLedger.Rejection(fault.reason(), messageOf(fault.reason()));
  }

  private static boolean usesDevices(Pod pod) {
    return PodClaims.any(pod) || Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
        .map(container -> container.getResources()).filter(Objects::nonNull)
        .flatMap(resources -> Stream.concat(resources.getRequests().entrySet().stream(), resources.getLimits().entrySet().stream()))
        .anyMatch(amount -> amount.getKey().contains("/") && amount.getValue().getNumericalAmount().signum() > 0);
  }

  /** Source: pkg/kubelet/cm/admission/errors.go and cm/topologymanager/topology_manager.go, v1.38.0. */
  private static String messageOf(String reason) {
    return switch (reason) {
      case "UnexpectedAdmissionError" -> "Allocate failed due to a simulated fault, which is unexpected";
      case "TopologyAffinityError" -> "Resources cannot be allocated with Topology locality";
      default -> "the node has a simulated fault";
    };
  }
}
