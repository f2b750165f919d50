package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.internal.gpus.GpuPool;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** The GPUs, CPU and memory of nodes and pods. Only the accounting of queues knows the GPUs of claims. */
final class NodeAmounts {
  /** A node that changes gets a new object. */
  private final Map<NodeInfo, Use> used = new WeakHashMap<>();
  private final @Nullable SchedulerQueues queues;

  private record Use(QueueAmounts byDaemonSets, QueueAmounts byOthers) {}

  NodeAmounts(@Nullable SchedulerQueues queues) {
    this.queues = queues;
  }

  /** Returns what the node offers beside its DaemonSets, and how much of that is free. */
  FreeRoom.Node roomOn(NodeInfo node) {
    Use use = used.computeIfAbsent(node, unused -> new Use(sum(node, true), sum(node, false)));
    QueueAmounts offered = allocatable(node).minus(use.byDaemonSets);
    return new FreeRoom.Node(node, offered, offered.minus(use.byOthers));
  }

  /** Includes the devices that are local to no node. */
  private QueueAmounts allocatable(NodeInfo node) {
    return queues == null
        ? QueueAmounts.of(node.allocatable())
        : QueueAmounts.of(node.allocatable(ResourceName.CPU), node.allocatable(ResourceName.MEMORY))
            .plusGpus(queues.accounting().gpusOf(node.name()).add(queues.accounting().gpusOf(GpuPool.NO_NODE)));
  }

  private QueueAmounts sum(NodeInfo node, boolean ofDaemonSets) {
    return node.pods().stream().filter(pod -> OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet") == ofDaemonSets).map(this::of)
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
