package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletionStage;

/**
 * Does what must be done before the pod is bound, such as writing to other objects.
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
   * @param cancellation fires when the pod is preempted or deleted meanwhile; complete soon, with any status
   * @return completes on any thread
   */
  CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation);
}
