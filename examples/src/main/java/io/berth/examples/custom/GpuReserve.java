package io.berth.examples.custom;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import java.util.List;

/** Keeps nodes labelled {@code pool=gpu} for pods that request GPUs, and fills one such node before the next. */
public final class GpuReserve implements FilterPlugin, ScorePlugin, EnqueueExtensions {
  private static final ResourceName GPU = ResourceName.of("nvidia.com/gpu");
  private static final Status RESERVED = Status.unresolvable("node(s) are reserved for GPU pods");

  @Override
  public String name() {
    return "GpuReserve";
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return "gpu".equals(node.labels().get("pool")) && gpus(pod) == 0 ? RESERVED : Status.SUCCESS;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    long total = node.allocatable().get(GPU);
    return gpus(pod) == 0 || total == 0 ? 0 : MAX_NODE_SCORE * Math.min(total, node.requested(GPU) + gpus(pod)) / total;
  }

  /** Returns the events after which a rejected pod is tried again. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.UPDATE_NODE_LABEL));
  }

  private static long gpus(PodInfo pod) {
    return pod.resources().incoming().get(GPU);
  }
}
