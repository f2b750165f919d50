package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletionStage;

/**
 * A plugin that binds a pod to its node, which makes the decision final. Few schedulers need one, because {@code DefaultBinder} does that
 * through the API server. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #bind} is called on the scheduler's thread after {@link PreBindPlugin PreBind}, and must not block. Other pods are scheduled
 * until its stage completes, for which there is no time limit. The plugins are called in order, and {@code DefaultBinder} never skips. So
 * disable it, or put yours first with {@link Profile.Builder#firstAt}.
 *
 * <ul>
 *   <li>{@link Status#SUCCESS}: the pod counts as bound, and {@link PostBindPlugin PostBind} is called. Return it only when the pod has its
 *       node in the cluster.
 *   <li>{@link Status#SKIP}: the next plugin is called. If all skip, that is an error.
 *   <li>Any other status, or a failed stage: the pod is unreserved, and tried again after its backoff.
 * </ul>
 *
 * <p>Write through {@link Handle#writes}, which stops when the scheduler is closed or no longer the leader:
 *
 * <pre>{@code
 * public final class LabelledBinder implements BindPlugin {
 *   private final Handle handle;
 *
 *   public LabelledBinder(Handle handle) {
 *     this.handle = handle;
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "LabelledBinder";
 *   }
 *
 *   @Override
 *   public CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName) {
 *     if (!pod.labels().containsKey("own-binder")) {
 *       return CompletableFuture.completedFuture(Status.SKIP);
 *     }
 *     return handle.writes().bind(ObjectRef.of(ResourceKind.PODS, pod.pod()), nodeName)
 *         .thenApply(outcome -> outcome.isDone() ? Status.SUCCESS : Status.error(outcome.describe()));
 *   }
 * }
 * }</pre>
 *
 * <p>There is no contract kit; test the plugin in a {@code Scenario}, whose faults can make a binding fail.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface BindPlugin extends Plugin {
  /**
   * Must not block. Bind plugins are asked in order until one does not skip.
   *
   * @return completes on any thread: success, {@link Status#SKIP} to leave it to the next plugin, or why it failed
   */
  CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName);
}
