package io.berth.framework.usage;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.PreQueueingHint;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * <p>A pod has its amount from the moment that it gets a node until it has ended or is deleted, whichever scheduler has placed it. All sums
 * follow from the pods, so nothing is stored, and a restart loses nothing. If the capacity falls below what is in use, no pod is evicted.
 *
 * <p>The functions are called on the scheduler's thread, and must be quick. A need must depend only on the pod, and lie between 0 and
 * 10<sup>12</sup>. If it does not, or its function throws, a pending pod's attempt fails, and a running pod counts as needing nothing. A
 * capacity may depend on other data, if you report its changes with {@link #watching} or {@link #capacityChanged}.
 */
public abstract sealed class CountedResource implements PreFilterPlugin, FilterPlugin, EnqueueExtensions permits ClusterCount, NodeCount {
  /** The name of the one pool of a resource that has no others. */
  static final String ONLY_POOL = "";

  private static final PreQueueingHint NO_PODS = new PreQueueingHint.Only(Set.of());

  final Handle handle;
  final CountedNeeds needs;
  private final String name;
  private final ClusterEvent<String> moreMayBeFree;
  private final List<ClusterEventWithHint<?>> capacityEvents = new ArrayList<>();

  CountedResource(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs) {
    this.handle = handle;
    this.name = Objects.requireNonNull(name, "name");
    this.needs = new CountedNeeds(handle, name, needs);
    this.moreMayBeFree = ClusterEvent.of(EventResource.published("CountedResource/" + name, String.class), ActionType.UPDATE);
    this.needs.addListener(this::retryIfNomineeChanged);
  }

  /** The update of a pending pod is no event for other pods, although less may now be held for it. */
  private void retryIfNomineeChanged(@Nullable Charge<Map<String, Long>> before, @Nullable Charge<Map<String, Long>> after) {
    if (before != null && after != null && !before.key().equals(after.key())
        && handle.nominator().nominatedNode(after.pod().uid()) != null) {
      retryWaitingPods();
    }
  }

  /**
   * Returns a plugin for one amount that the pods of all nodes share.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param need returns how much a pod needs, or 0
   * @param capacity returns how much there is, including what is in use
   */
  public static CountedResource inCluster(Handle handle, String name, ToLongFunction<PodInfo> need, LongSupplier capacity) {
    return inPools(handle, name, ofOnlyPool(need), pool -> capacity.getAsLong());
  }

  /**
   * Returns a plugin for several named amounts that the pods of all nodes share, such as the seats of each product. A pod starts only if
   * each of its pools has enough.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param needs returns how much a pod needs of each pool, or an empty map
   * @param capacity returns how much a pool has, including what is in use; 0 for an unknown pool
   */
  public static CountedResource inPools(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs,
      ToLongFunction<String> capacity) {
    return new ClusterCount(handle, name, needs, capacity);
  }

  /**
   * Returns a plugin for an amount that each node has for its own pods.
   *
   * @param name the name under which the plugin is enabled; messages use it for the resource
   * @param need returns how much a pod needs, or 0
   * @param capacity returns how much a node has, including what is in use; it must not depend on the node's pods
   */
  public static CountedResource onNodes(Handle handle, String name, ToLongFunction<PodInfo> need, ToLongFunction<NodeInfo> capacity) {
    return new NodeCount(handle, name, ofOnlyPool(need), capacity);
  }

  private static Function<PodInfo, Map<String, Long>> ofOnlyPool(ToLongFunction<PodInfo> need) {
    return pod -> Map.of(ONLY_POOL, need.applyAsLong(pod));
  }

  /**
   * Declares that the capacity is read from these objects, so that waiting pods are retried when one of them changes. Call it in the
   * plugin's factory, with the scope of your lister.
   *
   * @return this plugin
   */
  public final CountedResource watching(WatchScope<?> objects) {
    handle.informer(objects).addHandler(ResourceEventHandler.onChange(object -> discardCachedResults()));
    capacityEvents.add(objects.kind().on(ActionType.ALL));
    return this;
  }

  /** Retries the waiting pods after a change of the capacity that no watched object shows. Call it on the scheduler's thread. */
  public final void capacityChanged() {
    discardCachedResults();
    retryWaitingPods();
  }

  /** Makes the scheduler forget the results that an earlier capacity has led to. */
  abstract void discardCachedResults();

  /** The event is published in a task of its own, since the scheduling queue may be changing now. */
  final void retryWaitingPods() {
    handle.schedulingExecutor().execute(() -> handle.publisher().publish(moreMayBeFree, null, name));
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(capacityEvents);
    events.add(new ClusterEventWithHint<>(moreMayBeFree, null, null));
    events.add(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE).hint(this::ifSamePool));
    events.add(new ClusterEventWithHint<>(ClusterEvent.of(EventResource.POD, ActionType.UPDATE), this::ifNeedChanged,
        (before, after) -> needChanged(before, after) ? PreQueueingHint.ALL_PODS : NO_PODS));
    return List.copyOf(events);
  }

  private QueueingHint ifSamePool(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    boolean unrelated = before != null && Collections.disjoint(needs.counted(pod).keySet(), needs.counted(before).keySet());
    return unrelated ? QueueingHint.QUEUE_SKIP : QueueingHint.QUEUE;
  }

  private QueueingHint ifNeedChanged(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    return needChanged(before, after) ? ifSamePoolOrPod(pod, before) : QueueingHint.QUEUE_SKIP;
  }

  private QueueingHint ifSamePoolOrPod(PodInfo pod, @Nullable PodInfo before) {
    return before != null && before.uid().equals(pod.uid()) ? QueueingHint.QUEUE : ifSamePool(pod, before, null);
  }

  private boolean needChanged(@Nullable PodInfo before, @Nullable PodInfo after) {
    return before == null || after == null || !needs.counted(before).equals(needs.counted(after));
  }

  /** Returns the reason of a pod for which a pool has too little. */
  final String insufficient(String pool) {
    return "Insufficient " + name + (pool.equals(ONLY_POOL) ? "" : " (" + pool + ")");
  }
}
