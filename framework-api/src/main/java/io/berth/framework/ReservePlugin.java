package io.berth.framework;

import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;

/**
 * A plugin that sets its own resources aside for a pod, once a node has been chosen and before the pod is bound. Later pods are scheduled
 * while this one is being bound, so without such a record they could be given the same resource. {@link Plugin} has the terms, and the
 * rules for all plugins.
 *
 * <p>Both methods are called on the scheduler's thread, also for the members that a gang only tries; see {@link #reservesInPodGroupSearch}.
 * So {@link #reserve} must change only the plugin's memory. Write to the cluster or a service in {@link PreBindPlugin PreBind}, and undo
 * that in {@link #unreserve}.
 *
 * <ul>
 *   <li>{@link Status#SUCCESS}: the next plugin is called, and after the last one {@link PermitPlugin Permit}.
 *   <li>A rejection: {@link #unreserve} is called for all plugins, and the pod waits for an event of this plugin. No other node is tried,
 *       and nothing is preempted, so check the resource in Filter too.
 *   <li>Any other status, or an exception: {@link #unreserve} is called for all plugins, and the pod is tried again after its backoff.
 * </ul>
 *
 * <pre>{@code
 * public final class FewestBindings implements ReservePlugin, PostBindPlugin, ScorePlugin {
 *   // The UIDs of the pods that are reserved and not bound yet, by node.
 *   final Map<String, Set<String>> binding = new HashMap<>();
 *
 *   @Override
 *   public String name() {
 *     return "FewestBindings";
 *   }
 *
 *   @Override
 *   public Status reserve(CycleState state, PodInfo pod, String nodeName) {
 *     binding.computeIfAbsent(nodeName, node -> new HashSet<>()).add(pod.uid());
 *     return Status.SUCCESS;
 *   }
 *
 *   @Override
 *   public void unreserve(CycleState state, PodInfo pod, String nodeName) {
 *     Set<String> pods = binding.get(nodeName);
 *     if (pods != null && pods.remove(pod.uid()) && pods.isEmpty()) {
 *       binding.remove(nodeName);
 *     }
 *   }
 *
 *   @Override
 *   public void postBind(CycleState state, PodInfo pod, String nodeName) {
 *     unreserve(state, pod, nodeName); // The scheduler does not call it for a pod that was bound.
 *   }
 *
 *   @Override
 *   public long score(CycleState state, PodInfo pod, NodeInfo node) {
 *     return MAX_NODE_SCORE / (1 + binding.getOrDefault(node.name(), Set.of()).size());
 *   }
 * }
 * }</pre>
 *
 * <p>A plugin is created for each profile, and only the instance of the pod's profile is called. Keep the record of a resource that all
 * profiles hand out in an object from {@link Handle#shared}. A restart loses the record. For plain sums, {@link Handle#usage} needs none.
 * {@code ReserveContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface ReservePlugin extends Plugin {
  /** Takes what the pod needs on the node. If one plugin fails, unreserve is called for all, in reverse order. */
  Status reserve(CycleState state, PodInfo pod, String nodeName);

  /**
   * Releases the reservation after Reserve, Permit, PreBind or Bind has failed, or when the scheduler closes before the pod's binding is
   * sent. Must be idempotent, and may be called without a reserve.
   *
   * <p><b>This is where a plugin undoes the outside work of its PreBind.</b> Let {@code preBind} note in the cycle's state that it has
   * begun. If that note is there, start the undoing with {@link Handle#blocking(java.util.concurrent.Callable)} or {@link Handle#writes},
   * and return without waiting. A closing scheduler waits a few seconds for those calls before it gives up the Lease. After a crash or the
   * loss of the Lease this method is not called, so the next leader's PreBind must cope with work that is left over.
   *
   * <p><b>Never called for a pod that was bound</b>, not even when that pod finishes or is deleted. Count pods with {@link Handle#usage},
   * or release them from a pod informer.
   */
  void unreserve(CycleState state, PodInfo pod, String nodeName);

  /**
   * Returns whether the search for a pod group calls {@link #reserve} and {@link #unreserve} for the members that it tries, so that Filter
   * sees them. Return false if Filter does not depend on Reserve. A plugin with {@link TrialExtensions} gets those calls instead.
   */
  default boolean reservesInPodGroupSearch() {
    return !(this instanceof TrialExtensions);
  }
}
