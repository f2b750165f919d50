package io.berth.framework;

import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pod may enter the active queue at all. A pod that is held back is <em>gated</em>.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreEnqueuePlugin extends Plugin {
  /**
   * Returns success to admit the pod. Called on the scheduler's thread each time the pod is about to enter the active queue, so it must
   * be fast and must not count the pod. Read state from listers and {@link Handle#usage}; the snapshot may be out of date here.
   *
   * <p>It is also called in trials, before pods are evicted for this one. {@code handle.planning().isInTrial()} is true then.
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
