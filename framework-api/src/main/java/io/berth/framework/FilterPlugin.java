package io.berth.framework;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that decides whether a node can take a pod. A pod is placed only on a node that every Filter plugin accepts. {@link Plugin} has
 * the terms, and the rules for all plugins.
 *
 * <p>{@link #filter} is called on the scheduler's thread for many nodes in each cycle, and also to try out evictions, so it must be quick
 * and have no side effects. In a large cluster, the search stops once enough nodes fit. The status has these effects:
 *
 * <ul>
 *   <li>{@link Status#SUCCESS}: the next plugin is asked about the node.
 *   <li>{@link Status#unschedulable}: the node is ruled out, but evicting pods from it could help, so preemption tries it.
 *   <li>{@link Status#unresolvable}: the node is ruled out, also for preemption.
 *   <li>An error, an exception or {@link Status#SKIP}: the attempt fails, and the pod is tried again after its backoff, 1 to 10 s by
 *       default.
 * </ul>
 *
 * <p>The reason appears in the pod's condition, with the number of nodes that it applies to:
 *
 * <pre>{@code
 * @Override public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
 *   return node.labels().containsKey("maintenance") ? Status.unresolvable("node is in maintenance") : Status.SUCCESS;
 * }
 * }</pre>
 *
 * <p>Compute what all nodes share in a {@link PreFilterPlugin}. {@link EnqueueExtensions} names the events after which a rejected pod is
 * tried again. {@code FilterContract} tests these rules.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface FilterPlugin extends Plugin {
  /**
   * Called for each node until one plugin objects; possibly for several nodes at once with the same state. Must look at the given
   * node, which may differ from the snapshot's (a simulation), and should not allocate.
   */
  Status filter(CycleState state, PodInfo pod, NodeInfo node);

  /**
   * Returns a cache key: everything except the node that {@link #filter} depends on. For equal keys and the same {@link NodeInfo},
   * {@code filter} must return equal statuses, also after the same calls of the plugin's {@link PreFilterExtensions}. The scheduler then
   * reuses rejections and the results of preemption's dry runs, and successes if {@link #isFilterPure}, until the node changes.
   *
   * <p>If the result depends on other data, such as a lister's objects, either put the values into the key, or call {@link
   * Handle#nodeChanges} whenever they change. Otherwise pods are placed by outdated results; scenarios and the contract kits find that.
   * Called after PreFilter, several times a cycle, unless PreFilter returned skip.
   *
   * <p>The idea is that of SignPlugin, kube-scheduler/framework/interface.go, v1.38.0-rc.0.
   *
   * @return an immutable object with {@code equals} and {@code hashCode}; {@code null}, the default unless the plugin is {@link NodeOnly},
   *     turns off the caching of this plugin's results, and is right if they depend on other nodes or on time
   */
  default @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    return this instanceof NodeOnly ? NodeOnly.class : null;
  }

  /**
   * Returns the causes of a rejection, one line each, such as the affinity term that the node fails. Called only when a user asks for an
   * explanation, on the scheduling thread, after {@link #filter} rejected the same arguments; it may be slow and may write to the state.
   * Upstream has no counterpart.
   */
  default List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    return List.of();
  }

  /**
   * Returns whether {@link #filter} has no effect but its result. If so, and if there is a {@link #filterSignature}, the scheduler also caches
   * that a node has passed, and may choose the node without calling {@code filter} in that cycle.
   *
   * @return by default, whether the plugin is {@link NodeOnly}. {@code false} is right for a Filter that leaves data in the cycle state
   *     for Score or Reserve, unless those compute the data again where it is missing
   */
  default boolean isFilterPure() {
    return this instanceof NodeOnly;
  }
}
