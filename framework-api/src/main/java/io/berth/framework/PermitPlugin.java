package io.berth.framework;

import io.berth.framework.model.PodInfo;

/**
 * The last word before a pod is bound.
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
