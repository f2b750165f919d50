package io.berth.framework;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says whether a node can take the pod.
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
   * What answers depend on beside the node: where two cycles have equal objects here, {@link #filter} says the same of the same {@link
   * NodeInfo} in both of them, and so it does after the same pods have been added and removed by the plugin's {@link PreFilterExtensions}.
   * A node that turned a pod down, or on which preemption was tried for it, then need not be looked at again while nothing has changed.
   *
   * <p>What the plugin knows of single nodes beside that is no part of the object: it tells {@link Handle#nodeChanges} of each change of it,
   * whether or not a cycle is under way. Asked after PreFilter, several times a cycle; not where PreFilter returned skip.
   *
   * <p>The idea is that of SignPlugin, kube-scheduler/framework/interface.go, v1.38.0-rc.0.
   *
   * @return an immutable object that is compared by {@code equals}; {@code null}, as without a plugin's word, if answers depend on more than
   *     can be told: on other nodes, on other objects of the cluster, on time; or on what was so when the cycle began and has changed since
   */
  default @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    return null;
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
   * @return {@code false} by default, which is right for a Filter that leaves data in the cycle state for Score or Reserve, unless those
   *     compute the data again where it is missing
   */
  default boolean isFilterPure() {
    return false;
  }
}
