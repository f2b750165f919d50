package io.berth.framework;

import io.berth.framework.model.PodInfo;

/**
 * A plugin that allows, delays or prevents the binding of a pod whose node has been chosen. Use it to wait for an approval, or to pace the
 * start of pods. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #permit} is called on the scheduler's thread after {@link ReservePlugin Reserve}, once in each attempt. It must not block. Its
 * decision has these effects:
 *
 * <ul>
 *   <li>{@link PermitDecision#allow()}: the pod goes on to PreBind, once every Permit plugin has allowed it.
 *   <li>{@link PermitDecision#waitAtMost}: the pod waits, and keeps its room on the node, while other pods are scheduled. End the wait with
 *       {@link WaitingPod#allow} or {@link WaitingPod#reject}, under this plugin's {@linkplain #name name}. The time-out, at most 15
 *       minutes, is a rejection.
 *   <li>{@link PermitDecision#reject} with a rejection, such as {@link Status#unschedulable}: the pod is unreserved and loses its node. It
 *       is tried again after an event of {@link EnqueueExtensions}, after {@link Handle#activate}, or after five minutes.
 *   <li>The same with an error, or an exception: the pod is unreserved, and tried again after its backoff.
 * </ul>
 *
 * <p><b>Do not throttle by rejections or time-outs.</b> Permit comes after preemption, so a refused pod may have evicted others in vain.
 * Two such attempts can cost it the room, and its workload then evicts nothing for 30 minutes or more. Let the pod wait and allow it in
 * time, as below. If you may refuse a pod, also refuse its preemptions in {@link PreemptionExtensions#mayPreempt(PodInfo)}.
 * The sample refuses pods only beyond a backlog of ten minutes. If such pods may preempt, add that rule.
 *
 * <pre>{@code
 * public final class OnePerSecond implements PermitPlugin {
 *   private final Handle handle;
 *   private Instant nextSlot = Instant.EPOCH;
 *
 *   public OnePerSecond(Handle handle) {
 *     this.handle = handle;
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "OnePerSecond";
 *   }
 *
 *   @Override
 *   public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
 *     if (!pod.labels().containsKey("herd")) {
 *       return PermitDecision.allow();
 *     }
 *     Instant now = handle.timers().now();
 *     Duration delay = now.isBefore(nextSlot) ? Duration.between(now, nextSlot) : Duration.ZERO;
 *     if (delay.toMinutes() >= 10) {
 *       return PermitDecision.reject(Status.unschedulable("too many pods are waiting to start"));
 *     }
 *     nextSlot = now.plus(delay).plusSeconds(1);
 *     // A timer runs on another thread, and the pod waits only after this method has returned.
 *     handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(() -> allow(pod)));
 *     return PermitDecision.waitAtMost(delay.plusSeconds(30));
 *   }
 *
 *   private void allow(PodInfo pod) {
 *     WaitingPod waiting = handle.waitingPod(pod.uid());
 *     if (waiting != null) { // null if the pod was deleted or preempted meanwhile
 *       waiting.allow(name());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>To ask a service, start {@link Handle#blocking(java.util.concurrent.Callable)} in {@code permit}, and end the wait when its stage
 * completes. {@link Handle#explainWait} shows users why the pod waits. {@code PermitContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PermitPlugin extends Plugin {
  /**
   * Allows, rejects or holds the pod. Called on the scheduler's thread after Reserve; other pods are scheduled while this one waits.
   *
   * <p>End a wait through {@link Handle#waitingPod}, which has the pod only after this call has returned, and no longer once it is deleted
   * or has timed out. A rejected pod is unreserved, and is retried after an event of {@link EnqueueExtensions}, after {@link
   * Handle#activate}, or after five minutes.
   */
  PermitDecision permit(CycleState state, PodInfo pod, String nodeName);
}
