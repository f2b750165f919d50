package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletionStage;

/**
 * A plugin that is called when no node fits a pod, to make room or to ask for it elsewhere. Preemption is such a plugin. {@link Plugin} has
 * the terms, and the rules for all plugins.
 *
 * <p>{@link #postFilter} is called on the scheduler's thread after PreFilter or Filter has ruled out every node. It is not called after an
 * error, or after a rejection in Reserve or Permit. For a gang, {@link io.berth.framework.podgroup.PodGroupPostFilterPlugin} is called
 * instead. It must not block. It may return a stage that completes later, but <b>no other pod is scheduled until then</b>, and after 30 s
 * the scheduler is not ready. So only start slow work here, and return at once.
 *
 * <p>The plugins are called in order, so yours follows {@code DefaultPreemption} unless {@link Profile.Builder#firstAt} moves it. The
 * attempt ends without a binding in any case. The result has these effects:
 *
 * <ul>
 *   <li>{@link PostFilterResult#nominate}: no later plugin is called. The pod is {@linkplain PodNominator nominated} to the node, and its
 *       next attempt tries that node first. That attempt follows an event of the plugins that rejected the pod, such as the deletion of a
 *       victim, or {@link Handle#activate}.
 *   <li>{@link PostFilterResult#unschedulable}: the next plugin is called. The reasons are added to the pod's message, and its nomination
 *       stays.
 *   <li>A result with {@link Status#unresolvable}: the same, but no later plugin is called.
 *   <li>An error or an exception: it is logged, no later plugin is called, and the pod waits as after any rejection.
 * </ul>
 *
 * <p>Do not delete victims yourself, because nothing would hold their room for the pod. There are three ways to evict:
 *
 * <ul>
 *   <li>{@code PreemptionEvaluator} in {@code berth-plugin-defaultpreemption} searches the node and the victims. You give it the pods that
 *       may be victims. It observes disruption budgets and the rules of other plugins.
 *   <li>{@link Handle#room()} opens a request for victims that you have chosen, and refuses those that a rule protects.
 *   <li>{@link io.berth.framework.disruption.PreemptionExecutor} evicts your victims on one node, without asking those rules.
 * </ul>
 *
 * <p>This plugin takes the first way. To restrict preemption rather than add to it, implement {@link PreemptionExtensions} instead.
 *
 * <pre>{@code
 * public final class EvictSpot implements PostFilterPlugin, PreEnqueuePlugin, EnqueueExtensions {
 *   private final PreemptionEvaluator evaluator;
 *
 *   public EvictSpot(Handle handle) {
 *     evaluator = PreemptionEvaluator.builder(handle, "EvictSpot")
 *         .possibleVictims((pod, node) -> node.pods().stream().filter(other -> mayEvict(pod, other)).toList())
 *         .build();
 *   }
 *
 *   // A victim must be unable to evict its preemptor in turn, by these rules or by its priority.
 *   private static boolean mayEvict(PodInfo pod, PodInfo victim) {
 *     return victim.labels().containsKey("spot") && !pod.labels().containsKey("spot") && victim.priority() <= pod.priority();
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "EvictSpot";
 *   }
 *
 *   @Override
 *   public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
 *     return CompletableFuture.completedFuture(evaluator.preempt(state, pod, statuses));
 *   }
 *
 *   // These two hold the pod while its victims are being deleted, and release it afterwards.
 *   @Override
 *   public Status preEnqueue(PodInfo pod) {
 *     return evaluator.preEnqueue(pod);
 *   }
 *
 *   @Override
 *   public List<ClusterEventWithHint<?>> eventsToRegister() {
 *     return evaluator.eventsToRegister();
 *   }
 * }
 * }</pre>
 *
 * <p>There is no contract kit, since the outcome depends on the other plugins; test it in a {@code Scenario}.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PostFilterPlugin extends Plugin {
  /**
   * Called when the cycle failed at PreFilter or Filter because the pod was rejected (not on an error). Must not block. While the
   * stage is incomplete the cycle is occupied: no other cycle starts, but events are handled and binding goes on.
   *
   * @param cancellation fires when the result is no longer wanted; the plugin then completes soon, with whatever it has
   * @return completes on any thread
   */
  CompletionStage<PostFilterResult> postFilter(
      CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation);
}
