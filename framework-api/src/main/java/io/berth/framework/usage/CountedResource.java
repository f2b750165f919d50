package io.berth.framework.usage;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.CountedResourceFactory;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * A complete plugin for a resource that Kubernetes does not count, such as licences, addresses or bandwidth. Its author says how much a pod
 * needs and how much there is. The plugin keeps pods waiting while too little is free, and retries them when that changes. Preemption,
 * reclaims, gangs, plans and fit checks respect it. Create it in a plugin's factory:
 *
 * <pre>{@code
 * return CountedResource.onNodes(handle, "Bandwidth",
 *     pod -> Long.parseLong(pod.labels().getOrDefault("mbits", "0")),
 *     node -> Long.parseLong(node.labels().getOrDefault("mbits", "0")));
 * }</pre>
 *
 * <p>A pod has its amount from the moment that it gets a node until it has ended or is deleted, whichever scheduler has placed it. All sums
 * follow from the pods, so nothing is stored, and a restart loses nothing. If the capacity falls below what is in use, no pod is evicted.
 *
 * <p>The functions are called on the scheduler's thread, and must be quick. A need must depend only on the pod, and lie between 0 and
 * 10<sup>12</sup>. If it does not, or its function throws, a pending pod's attempt fails, and a running pod counts as needing nothing. A
 * capacity may depend on other data, if you report its changes with {@link #watching} or {@link #capacityChanged}.
 *
 * <p>Only Berth implements this interface.
 */
public interface CountedResource extends PreFilterPlugin, FilterPlugin, EnqueueExtensions {
  /**
   * Returns a plugin for one amount that the pods of all nodes share.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param need returns how much a pod needs, or 0
   * @param capacity returns how much there is, including what is in use
   */
  static CountedResource inCluster(Handle handle, String name, ToLongFunction<PodInfo> need, LongSupplier capacity) {
    return CountedResourceFactory.load().inCluster(handle, name, need, capacity);
  }

  /**
   * Returns a plugin for several named amounts that the pods of all nodes share, such as the seats of each product. A pod starts only if
   * each of its pools has enough.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param needs returns how much a pod needs of each pool, or an empty map
   * @param capacity returns how much a pool has, including what is in use; 0 for an unknown pool
   */
  static CountedResource inPools(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs,
      ToLongFunction<String> capacity) {
    return CountedResourceFactory.load().inPools(handle, name, needs, capacity);
  }

  /**
   * Returns a plugin for an amount that each node has for its own pods.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param need returns how much a pod needs, or 0
   * @param capacity returns how much a node has, including what is in use; it must not depend on the node's pods
   */
  static CountedResource onNodes(Handle handle, String name, ToLongFunction<PodInfo> need, ToLongFunction<NodeInfo> capacity) {
    return CountedResourceFactory.load().onNodes(handle, name, need, capacity);
  }

  /**
   * Declares that the capacity is read from these objects, so that waiting pods are retried when one of them changes. Call it in the
   * plugin's factory, with the scope of your lister.
   *
   * @return this plugin
   */
  CountedResource watching(WatchScope<?> objects);

  /** Retries the waiting pods after a change of the capacity that no watched object shows. Call it on the scheduler's thread. */
  void capacityChanged();
}
