package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.metrics.Counter;
import io.berth.framework.model.PodInfo;

/** Counts the bound pods of each namespace. */
public final class BoundPods implements PostBindPlugin {
  private final Counter bound;

  public BoundPods(Handle handle) {
    bound = handle.metrics().counter("bound_pods_total", "Pods that this scheduler has bound.", "namespace");
  }

  @Override
  public String name() {
    return "BoundPods";
  }

  @Override
  public void postBind(CycleState state, PodInfo pod, String nodeName) {
    bound.increment(pod.namespace());
  }
}
