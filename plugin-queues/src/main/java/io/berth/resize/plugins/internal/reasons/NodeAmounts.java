package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.Snapshot;
import io.berth.framework.internal.gpus.GpuPool;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.emptycluster.EmptyCluster;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueListener;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The GPUs, CPU and memory of nodes and pods. Only the accounting of queues knows the GPUs of claims. */
final class NodeAmounts implements QueueListener {
  private final Map<String, FreeRoom.Node> byName = new HashMap<>();
  private final Map<QueueResource, List<NodeInfo>> withFree = new EnumMap<>(QueueResource.class);
  private final @Nullable SchedulerQueues queues;
  private final EmptyCluster emptyCluster;
  private long snapshotVersion = -1;

  NodeAmounts(@Nullable SchedulerQueues queues, EmptyCluster emptyCluster) {
    this.emptyCluster = emptyCluster;
    this.queues = queues;
  }

  /** Returns what the node offers beside its DaemonSets, and how much of that is free. */
  @SuppressWarnings("ReferenceEquality") // a node that changes gets a new object
  FreeRoom.Node roomOn(NodeInfo node) {
    FreeRoom.Node known = byName.get(node.name());
    if (known == null || known.info() != node) {
      QueueAmounts offered = allocatable(node).minus(sum(node, true));
      known = new FreeRoom.Node(node, offered, offered.minus(sum(node, false)));
      byName.put(node.name(), known);
    }
    return known;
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
        unused -> snapshot.nodes().stream().filter(node -> roomOn(node).free().get(resource).signum() > 0).toList());
  }

  @Override
  public void gpusChanged(String node) {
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
            .plusGpus(queues.accounting().gpusOf(node.name()).add(queues.accounting().gpusOf(GpuPool.NO_NODE)));
  }

  private QueueAmounts sum(NodeInfo node, boolean staying) {
    return node.pods().stream().filter(pod -> emptyCluster.stays(pod) == staying).map(this::of)
        .reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  /** Returns what a pod requests, or uses on its node. */
  QueueAmounts of(PodInfo pod) {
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
