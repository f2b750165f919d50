package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletionStage;

/**
 * A plugin that does work which must be complete before a pod is bound, such as attaching a disk or writing to another object.
 * {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>Both methods are called on the scheduler's thread, and must not block. {@link #preBindPreFlight} comes right after Permit was called,
 * even if the pod then waits, and only tells whether there is work. {@link #preBind} comes once the pod is permitted. Other pods are
 * scheduled until its stage completes. The plugins run one after the other, unless they
 * {@linkplain PreFlightDecision#runInParallel allow otherwise}.
 *
 * <ul>
 *   <li>{@link Status#SUCCESS}: the next plugin is called, and after the last one {@link BindPlugin Bind}.
 *   <li>Any other status, a failed stage or {@link PreFlightDecision#fail}: the pod is unreserved, and tried again after its backoff,
 *       perhaps on another node.
 * </ul>
 *
 * <p>So the work must be safe to repeat. Undo it in {@link ReservePlugin#unreserve}, and nowhere else; a cancellation only stops it. If it
 * ties the pod to its node for good, call {@link PodInPreBind#markPrebound} first. By default the scheduler sets no time limit, so give the
 * work one:
 *
 * <pre>{@code
 * public final class RegisterPod implements PreBindPlugin {
 *   private final Handle handle;
 *   private final BiConsumer<String, String> inventory; // blocks, has a time-out, and replaces the pod's earlier entry
 *
 *   public RegisterPod(Handle handle, BiConsumer<String, String> inventory) {
 *     this.handle = handle;
 *     this.inventory = inventory;
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "RegisterPod";
 *   }
 *
 *   @Override
 *   public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
 *     return pod.labels().containsKey("register") ? PreFlightDecision.runInParallel() : PreFlightDecision.skip();
 *   }
 *
 *   @Override
 *   public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
 *     return handle.blocking(cancellation, () -> {
 *       inventory.accept(pod.key(), nodeName);
 *       return Status.SUCCESS;
 *     });
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PreBindContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreBindPlugin extends Plugin {
  /** Whether {@link #preBind} is needed. Quick, and without any effect. */
  PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName);

  /**
   * Starts the work. Called on the scheduler's thread, so it must not block; see {@link Handle#blocking}.
   *
   * <p>After any result other than success the pod is unreserved and scheduled again after its backoff (1 to 10 s by default), without
   * waiting for an event. So the work must be idempotent. To refuse a pod for longer, reject it in {@link PermitPlugin Permit}.
   *
   * @param cancellation fires when the pod is preempted or deleted meanwhile, or the scheduler closes; complete soon, with any status
   * @return completes on any thread
   */
  CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation);
}
