package io.berth.queues.internal.limits;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.SizeByNode;
import java.util.function.Supplier;

/** The pending pods whose bounds Filter must check, because their GPUs, or the CPUs and memory of their claims, depend on the node. */
public final class ChargeByNode {
  private final QueueAccounting accounting;
  private final Supplier<DeviceRules> deviceRules;

  public ChargeByNode(Handle handle) {
    accounting = SchedulerQueues.of(handle).accounting();
    deviceRules = SchedulerServices.of(handle).deviceRules;
  }

  public boolean appliesTo(PodInfo pod, QueuePod pending) {
    return accounting.demandDependsOnNode(pending) || deviceRules.get().isSizedByNode(pod);
  }

  /** Returns the pod's entry with the CPUs and memory that it would take on the node. */
  public static QueuePod inFilter(CycleState state, PodInfo pod, QueuePod pending, NodeInfo node) {
    return state.find(SizeByNode.KEY) == null ? pending : QueuePod.of(SizeByNode.inFilter(state, pod, node));
  }
}
