package io.berth.whatif.internal.workload;

import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.KindCatalogue;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.internal.Admission;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A kubelet's check of a pod that names its node and so bypasses the scheduler. A real kubelet fails such a pod, and its controller creates
 * another, without end. A simulation refuses to create it instead.
 *
 * <p>Source: pkg/kubelet/lifecycle/predicate.go, v1.38.0-rc.0.
 */
final class KubeletAdmission {
  private final InMemoryCluster cluster;
  private final Kubelets kubelets;
  /** The pods that were let through, by node and key. The kubelets' watch may not have shown them yet. */
  private final Map<String, Map<String, Pod>> admitted = new HashMap<>();

  KubeletAdmission(InMemoryCluster cluster, Kubelets kubelets) {
    this.cluster = cluster;
    this.kubelets = kubelets;
  }

  /** Returns why the kubelet would refuse a new pod, or {@code null}. Ask just before the pod is created, with its final name. */
  @Nullable String refusal(Pod draft) {
    Node node = PodStates.isBound(draft) ? cluster.node(PodStates.node(draft)) : null;
    if (node == null || !(withDefaults(draft) instanceof Admission.Result.Admitted<Pod> complete)) {
      return null; // the API server refuses it first
    }
    String name = node.getMetadata().getName();
    String reason = reason(read(complete.object()), withPods(node));
    if (reason == null) {
      reason = unallocatedClaim(draft);
    }
    if (reason == null) {
      admitted.computeIfAbsent(name, _ -> new HashMap<>()).put(Workloads.key(draft), draft);
    }
    return reason == null ? null : "the kubelet of node " + name + " would refuse the pod: " + reason;
  }

  /** A kubelet refuses to start such a pod, although it does not fail it. */
  private @Nullable String unallocatedClaim(Pod draft) {
    return PodStates.claimWithoutDevices(draft, cluster)
        .map(claim -> "only a scheduler allocates its claim " + claim + " (use a nodeSelector instead of nodeName)").orElse(null);
  }

  private Admission.Result<Pod> withDefaults(Pod draft) {
    List<HasMetadata> classes = KindCatalogue.entries().stream().filter(entry -> entry.uses().contains(KindCatalogue.Use.ADMISSION))
        .<HasMetadata>flatMap(entry -> cluster.list(entry.kind()).stream()).filter(object -> !(object instanceof ResourceQuota)).toList();
    return Admission.of(classes).admit(draft);
  }

  private NodeInfo withPods(Node node) {
    String name = node.getMetadata().getName();
    Map<String, Pod> pods = new HashMap<>();
    kubelets.podsOn(name).forEach(pod -> pods.put(Workloads.key(pod), pod));
    admitted.getOrDefault(name, Map.of()).forEach((key, draft) -> pods.computeIfAbsent(key, _ -> cluster.get(draft)));
    NodeInfo info = NodeInfo.of(node);
    for (Pod pod : pods.values()) {
      if (PodStates.isActive(pod) && PodStates.node(pod).equals(name)) {
        info = info.withPod(read(pod));
      }
    }
    return info;
  }

  private static PodInfo read(Pod pod) {
    return PodInfo.of(pod, ExtraResources.COUNTING);
  }

  private static @Nullable String reason(PodInfo pod, NodeInfo node) {
    if (!pod.requiredNodeAffinity().matches(node.name(), node.labels())) {
      return "NodeAffinity";
    }
    if (node.usedPorts().conflictsWithAny(pod.hostPorts())) {
      return "NodePorts";
    }
    return pod.isSystemCritical() ? null : lacking(pod, node); // a kubelet evicts other pods for a critical one
  }

  /** A kubelet ignores the extended resources that its node does not have. */
  private static @Nullable String lacking(PodInfo pod, NodeInfo node) {
    if (node.podCount() >= node.allowedPodNumber()) {
      return "OutOfpods";
    }
    Resources wanted = pod.resources().incoming();
    return wanted.names().stream()
        .filter(resource -> node.allocatable(resource) > 0 && !wanted.fits(resource, node.allocatable(), node.requested()))
        .map(resource -> "OutOf" + resource)
        .findFirst().orElse(null);
  }
}
