package io.berth.whatif.internal.workload;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problems;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Loads an input into a control plane without a scheduler. StatefulSets get all their pods at once, as for {@code berth plan}. */
final class WorkloadExpansion {
  /** The input's other objects, the ReplicaSets and pods that its controllers have added, and the input's pods. */
  record Result(List<HasMetadata> objects, int workloads, int podsAdded) {}

  private WorkloadExpansion() {}

  static Result expand(Inventory inventory, Problems problems) {
    VirtualTime time = VirtualTime.create();
    var plane = new ControlPlane(InMemoryCluster.on(time), time, List.of(), FeatureGates.defaults(), problems);
    Map<Boolean, List<Manifest>> isPod =
        inventory.manifests().stream().map(Workloads::unordered).collect(Collectors.partitioningBy(each -> each.object() instanceof Pod));
    plane.load(isPod.get(false), isPod.get(true));
    plane.warnOfRefusals(Set.of());

    List<HasMetadata> all = new ArrayList<>(isPod.get(false).stream().map(Manifest::object).toList());
    plane.cluster().list(ResourceKind.REPLICA_SETS).stream()
        .filter(set -> inventory.find("ReplicaSet", set.getMetadata().getNamespace(), set.getMetadata().getName()) == null)
        .forEach(all::add);
    Map<String, List<Pod>> pods = plane.generatedPods(inventory.manifests());
    pods.values().forEach(all::addAll);
    isPod.get(true).forEach(pod -> all.add(pod.object()));
    return new Result(all, pods.size(), pods.values().stream().mapToInt(List::size).sum());
  }
}
