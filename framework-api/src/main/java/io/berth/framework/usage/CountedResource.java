package io.berth.framework.usage;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.CountedResourceFactory;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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
 * <p>A pod has its amount from the moment that it gets a node until it has ended or is deleted, whichever scheduler has placed it. With
 * {@link #heldBy}, the amount stays in use until a controller has released it. All sums follow from the cluster's objects, so nothing is
 * stored, and a restart loses nothing. If the capacity falls below what is in use, no pod is evicted.
 *
 * <p>The functions are called on the scheduler's thread, and must be quick. A need must depend only on the pod, and lie between 0 and
 * 10<sup>12</sup>. If it does not, or its function throws, a pending pod's attempt fails, and a running pod counts as needing nothing. A
 * capacity may depend on other data, if you report its changes with {@link #watching} or {@link #capacityChanged}. If the capacity of a
 * node or domain cannot be read because its function throws, only that node or domain is closed.
 *
 * <p>Only Berth implements this interface.
 */
public interface CountedResource extends PreFilterPlugin, FilterPlugin, EnqueueExtensions {
  /**
   * The amounts that one object holds for a pod.
   *
   * @param podUid the UID of the pod, which need not exist any more
   * @param nodeName the node on which the pod got the amounts
   * @param amounts by pool, or by domain for a resource {@linkplain #inDomains in domains}. An object that names its domain still counts
   *     after its node is deleted and the scheduler has restarted
   */
  record Holder(String podUid, String nodeName, Map<String, Long> amounts) {
    /** Copies the map, and throws an {@link IllegalArgumentException} unless each amount is between 0 and 10<sup>12</sup>. */
    public Holder {
      Objects.requireNonNull(podUid, "podUid");
      Objects.requireNonNull(nodeName, "nodeName");
      amounts = Map.copyOf(amounts);
      if (amounts.values().stream().anyMatch(amount -> amount < 0 || amount > 1_000_000_000_000L)) {
        throw new IllegalArgumentException("pod " + podUid + " holds " + amounts.values() + ", but an amount must be between 0 and 10^12");
      }
    }

    /** Creates the holder of an amount in the cluster, in the node's domain or on the node. */
    public Holder(String podUid, String nodeName, long amount) {
      this(podUid, nodeName, Map.of("", amount));
    }
  }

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
   * Returns a plugin for an amount that each rack, zone or other domain has for the pods of its nodes. A pod that needs an amount gets no
   * node without the label.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param label the key of the node label whose values are the domains
   * @param need returns how much a pod needs, or 0
   * @param capacity returns how much a domain has, including what is in use
   */
  static CountedResource inDomains(Handle handle, String name, String label, ToLongFunction<PodInfo> need,
      ToLongFunction<String> capacity) {
    return CountedResourceFactory.load().inDomains(handle, name, label, need, capacity);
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

  /**
   * Declares that these objects hold amounts, and that a controller deletes each some time after its pod has ended. Call it in the plugin's
   * factory. The plugin only reads them: your driver or controller must create an object before its pod ends.
   *
   * <p>While a pod has a node, it counts with the larger of its need and what its objects hold. Afterwards its objects count alone. A
   * preemptor waits for those of its victims, and no other pod is evicted for an amount that is {@linkplain
   * io.berth.framework.VictimExtensions#unreleased coming free}.
   *
   * @param holder returns what an object holds, or {@code null} for nothing. If it throws, the object holds nothing
   * @return this plugin
   */
  <T extends HasMetadata> CountedResource heldBy(WatchScope<T> objects, Function<T, @Nullable Holder> holder);

  /** Retries the waiting pods after a change of the capacity that no watched object shows. Call it on the scheduler's thread. */
  void capacityChanged();
}
