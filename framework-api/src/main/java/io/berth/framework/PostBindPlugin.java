package io.berth.framework;

import io.berth.framework.model.PodInfo;

/**
 * A plugin that is notified when this scheduler has bound a pod, for example to count it or to clear a record of
 * {@link ReservePlugin Reserve}. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #postBind} is called on the scheduler's thread after Bind has succeeded, and must not block. It cannot undo the binding: an
 * exception is logged, and the next plugin is called. The call is missed if the scheduler ends first, or if the answer to the binding is
 * lost. To see every bound pod, add a handler to {@link Handle#informer(io.berth.framework.cluster.ResourceKind) the informer} of pods
 * instead.
 *
 * <pre>{@code
 * public final class BoundPods implements PostBindPlugin {
 *   private final Counter bound;
 *
 *   public BoundPods(Handle handle) {
 *     bound = handle.metrics().counter("bound_pods_total", "Pods that this scheduler has bound.", "namespace");
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "BoundPods";
 *   }
 *
 *   @Override
 *   public void postBind(CycleState state, PodInfo pod, String nodeName) {
 *     bound.increment(pod.namespace());
 *   }
 * }
 * }</pre>
 *
 * <p>It has no kit of its own. {@code ReserveContract} calls it for a plugin that has both.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PostBindPlugin extends Plugin {
  /** Called after a successful bind; informational. */
  void postBind(CycleState state, PodInfo pod, String nodeName);
}
