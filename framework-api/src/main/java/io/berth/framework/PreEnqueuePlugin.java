package io.berth.framework;

import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that decides whether a pod may be tried at all. A pod that is held back is <em>gated</em>: it costs no cycles, evicts nothing,
 * and is not marked as unschedulable, so an autoscaler adds no node for it. Use it for conditions that do not depend on a node, such as a
 * quota. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #preEnqueue} is called on the scheduler's thread, any number of times for one pod. It must be quick and have no side effects.
 *
 * <ul>
 *   <li>{@link Status#SUCCESS} passes the pod to the next plugin, and after the last one to the queue.
 *   <li>Any other status gates the pod, and so does an exception. Users see the status's message, so name the remedy in it.
 * </ul>
 *
 * <p>Implement {@link EnqueueExtensions} with the events that can lift the hold, or call {@link Handle#activate} when it ends:
 *
 * <pre>{@code
 * public final class OnHold implements PreEnqueuePlugin, EnqueueExtensions {
 *   @Override
 *   public String name() {
 *     return "OnHold";
 *   }
 *
 *   @Override
 *   public Status preEnqueue(PodInfo pod) {
 *     return pod.labels().containsKey("hold") ? Status.unresolvable("remove the label hold to start the pod") : Status.SUCCESS;
 *   }
 *
 *   @Override
 *   public List<ClusterEventWithHint<?>> eventsToRegister() {
 *     return List.of(ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PreEnqueueContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreEnqueuePlugin extends Plugin {
  /**
   * Returns success to admit the pod. Called on the scheduler's thread each time the pod is about to enter the active queue, so it must
   * be fast and must not count the pod. Read state from listers and {@link Handle#usage}; the snapshot may be out of date here.
   *
   * <p>It is also called in trials, before a reclaim, a plan or a preemption at a queue's limit evicts pods for this one. {@code
   * handle.planning().isInTrial()} is true then. A trial does not wait, so it takes a hold as final.
   *
   * <p>Any other status holds the pod, and its message is shown to users. The pod is checked again after an event of {@link
   * EnqueueExtensions}, or after {@link Handle#activate}. Several pods can be admitted before one is reserved: check a limit again in
   * PreFilter.
   */
  Status preEnqueue(PodInfo pod);

  /**
   * Returns why autoscalers should add no node for a pod that has just been found unschedulable, or {@code null}. With an answer, the
   * pod's condition gets the reason {@code SchedulingHeld} instead of {@code Unschedulable}, and the answer ends its message. The pod is
   * retried as any other. Activate it when the answer changes. Called on the scheduler's thread after each such attempt.
   */
  default @Nullable String whyNoNodeIsNeeded(PodInfo pod) {
    return null;
  }
}
