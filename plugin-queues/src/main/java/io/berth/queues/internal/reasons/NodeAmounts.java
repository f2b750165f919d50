package io.berth.queues.internal.reasons;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.emptycluster.EmptyCluster;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.ShortcutCheck;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The GPUs, CPU and memory of nodes and pods. Only the accounting of queues knows the GPUs of claims. */
final class NodeAmounts {
  private final Map<String, FreeRoom.Node> byName = new HashMap<>();
  private final Map<QueueResource, List<NodeInfo>> withFree = new EnumMap<>(QueueResource.class);
  private final @Nullable SchedulerQueues queues;
  private final EmptyCluster emptyCluster;
  private final ShortcutCheck check;
  private long snapshotVersion = -1;

  NodeAmounts(@Nullable SchedulerQueues queues, EmptyCluster emptyCluster, ShortcutCheck check) {
    this.check = check;
    this.emptyCluster = emptyCluster;
    this.queues = queues;
    if (queues != null) {
      queues.nodes().onChange(this::forget);
    }
  }

  /** Returns what the node offers beside its DaemonSets, and how much of that is free. */
  @SuppressWarnings("ReferenceEquality") // a node that changes gets a new object
  FreeRoom.Node roomOn(NodeInfo node) {
    FreeRoom.Node known = byName.get(node.name());
    if (known == null || known.info() != node) {
      known = count(node);
      byName.put(node.name(), known);
      if (queues != null) {
        queues.nodes().followClaimsOn(node);
      }
    } else if (check.isOn()) {
      check.expectSame("the free room of node " + node.name(), known, () -> count(node));
    }
    return known;
  }

  private FreeRoom.Node count(NodeInfo node) {
    QueueAmounts offered = allocatable(node).minus(sum(node, true));
    return new FreeRoom.Node(node, offered, offered.minus(sum(node, false)));
  }

  /** Returns the nodes that have any of a resource free. In a full cluster these are few, and all waiting jobs share the list. */
  List<NodeInfo> withFree(QueueResource resource, Snapshot snapshot) {
    if (snapshot.version() != snapshotVersion) {
      snapshotVersion = snapshot.version();
      withFree.clear();
      if (byName.size() > snapshot.nodes().size()) {
        byName.keySet().removeIf(name -> snapshot.node(name) == null);
      }
    }
    return withFree.computeIfAbsent(resource,
        _ -> snapshot.nodes().stream().filter(node -> roomOn(node).free().get(resource).signum() > 0).toList());
  }

  /** For {@link GpuPool#NO_NODE}, any node may have changed. */
  private void forget(String node) {
    withFree.clear();
    if (node.equals(GpuPool.NO_NODE)) {
      byName.clear();
    } else {
      byName.remove(node);
    }
  }

  /** Includes the devices that are local to no node. */
  private QueueAmounts allocatable(NodeInfo node) {
    return queues == null
        ? QueueAmounts.of(node.allocatable())
        : QueueAmounts.of(node.allocatable(ResourceName.CPU), node.allocatable(ResourceName.MEMORY))
            .plusGpus(queues.gpus().withinReachOf(node.name()));
  }

  /** A claim that several pods share counts once on their node, whichever of them its queue charges for it. */
  private QueueAmounts sum(NodeInfo node, boolean staying) {
    QueueAmounts sum = QueueAmounts.ZERO;
    List<QueuePod> claimants = new ArrayList<>();
    for (PodInfo pod : node.pods().stream().filter(each -> emptyCluster.stays(each) == staying).toList()) {
      Resources used = pod.resources().onNode(); // the accounting may already know of a later resize
      sum = sum.plus(QueueAmounts.of(used.get(ResourceName.CPU), used.get(ResourceName.MEMORY)));
      if (claimsGpus(pod)) {
        claimants.add(QueuePod.of(pod));
      } else {
        sum = sum.plusGpus(of(pod).get(QueueResource.GPU));
      }
    }
    return sum.plusGpus(gpusOf(claimants));
  }

  private boolean claimsGpus(PodInfo pod) {
    return queues != null && NodeNeeds.hasClaims(pod) && queues.accounting().claimedGpus(List.of(QueuePod.of(pod))).signum() > 0;
  }

  private BigDecimal gpusOf(List<QueuePod> claimants) {
    BigDecimal claimed = queues == null ? BigDecimal.ZERO
        : queues.accounting().claimedGpus(claimants).subtract(AccountingAccess.get().chargedBeyondHeld(queues.accounting(), claimants));
    return claimants.stream().map(pod -> pod.requests().get(QueueResource.GPU)).reduce(claimed, BigDecimal::add);
  }

  /** Returns what a job's hold keeps on a node. The claims of lost pods are deleted, so only its devices still show their GPUs. */
  QueueAmounts heldOn(String node, JobRoom hold) {
    QueueAmounts ofPods = sumOf(hold.arrivingOn(node).stream().map(RoomRequest.Placement::pod));
    BigDecimal inDevices =
        queues == null ? BigDecimal.ZERO : AccountingAccess.get().roomOf(queues.accounting(), hold.devices().getOrDefault(node, List.of()));
    return ofPods.plusGpus(inDevices.subtract(ofPods.get(QueueResource.GPU)).max(BigDecimal.ZERO));
  }

  QueueAmounts sumOf(Stream<PodInfo> pods) {
    return pods.map(this::of).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  /** Returns the room that a pod requests, or uses on its node. */
  QueueAmounts of(PodInfo pod) {
    QueueAmounts charge = chargeOf(pod);
    if (queues == null || !NodeNeeds.hasClaims(pod)) {
      return charge;
    }
    BigDecimal excess = AccountingAccess.get().chargedBeyondHeld(queues.accounting(), List.of(QueuePod.of(pod)));
    return charge.plusGpus(excess.min(charge.get(QueueResource.GPU)).negate()); // another pod may be charged for the claim
  }

  /** Returns what the pod costs a queue, which for a share of a GPU may be more than its room. */
  QueueAmounts chargeOf(PodInfo pod) {
    if (queues == null) {
      return QueueAmounts.of(pod.resources().onNode());
    }
    QueueAccounting accounting = queues.accounting();
    QueuePod counted = queues.counted(pod);
    return counted != null
        ? accounting.demand(counted, pod.nodeName())
        : accounting.amountsOf(pod.resources().onNode()).plusGpus(accounting.claimedGpus(List.of(QueuePod.of(pod))));
  }
}
