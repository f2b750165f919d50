package io.berth.dynamicresources;

import static java.util.Objects.requireNonNull;

import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.LivePods;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The pods that are gone while claims are still reserved for them, read from the claims alone. */
final class DepartedPods {
  private final Handle handle;
  private final DeviceState devices;

  DepartedPods(Handle handle, DeviceState devices) {
    this.handle = handle;
    this.devices = devices;
  }

  /** Returns the names of the claims that are reserved for the pod, if it is gone. */
  List<String> unreleasedBy(PodInfo pod) {
    List<ClaimInfo> held = devices.release().heldBy(pod);
    return held.isEmpty() || LivePods.latest(handle, pod) != null
        ? List.of()
        : held.stream().map(claim -> "claim " + claim.key()).toList();
  }

  /** Returns a stand-in for each such pod. A claim does not name its pod's node, so the stand-in gets one that reaches all its devices. */
  List<PodInfo> on(Set<String> nodeNames) {
    Map<String, PodBuilder> standIns = new TreeMap<>();
    Map<String, List<ClaimAllocation>> allocations = new HashMap<>();
    for (ClaimInfo claim : devices.claims().list()) {
      ClaimAllocation booked = devices.claims().booked(claim.uid());
      for (ResourceClaimConsumerReference consumer : claim.reservedFor()) {
        if (booked != null && ClaimInfo.isPod(consumer) && consumer.getUid() != null && devices.release().known(claim, consumer) == null) {
          allocations.computeIfAbsent(consumer.getUid(), uid -> new ArrayList<>()).add(booked);
          standIns.computeIfAbsent(consumer.getUid(), uid -> standIn(claim, consumer)).editOrNewSpec()
              .addNewResourceClaim().withName(claim.uid()).withResourceClaimName(claim.name()).endResourceClaim().endSpec();
        }
      }
    }
    List<NodeInfo> nodes = standIns.isEmpty() ? List.of() : nominatedFirst(nodeNames);
    List<PodInfo> pods = new ArrayList<>();
    standIns.forEach((uid, pod) -> nodeOf(requireNonNull(allocations.get(uid)), nodes)
        .ifPresent(node -> pods.add(PodInfo.of(pod.editSpec().withNodeName(node.name()).endSpec().build(), handle.effectiveRequests()))));
    return pods;
  }

  /** A nominated pod may be waiting for a device that several nodes reach. */
  private List<NodeInfo> nominatedFirst(Set<String> names) {
    Snapshot snapshot = handle.planning().currentSnapshot();
    return names.stream().sorted(Comparator.comparing(name -> handle.nominator().nominatedPodsForNode(name).isEmpty()))
        .flatMap(name -> Stream.ofNullable(snapshot.node(name))).toList();
  }

  private Optional<NodeInfo> nodeOf(List<ClaimAllocation> allocations, List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> allocations.stream().anyMatch(each -> each.isLocal(node.name(), devices.pools()))).findFirst()
        .or(() -> nodes.stream().filter(node -> allocations.stream().allMatch(each -> each.isAvailableOn(node))).findFirst());
  }

  private static PodBuilder standIn(ClaimInfo claim, ResourceClaimConsumerReference consumer) {
    return new PodBuilder()
        .withNewMetadata().withNamespace(claim.namespace()).withName(consumer.getName()).withUid(consumer.getUid()).endMetadata();
  }
}
