package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.Plugin;
import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that knows which pods it treats alike, so that one pod's failed attempt can stand for the others.
 *
 * <p>A failure has a signature only if this interface is implemented by every plugin that has rejected the pod, and by every plugin that
 * orders the scheduling queue or takes part in PostFilter. All other pods are retried one by one.
 *
 * <p>A plugin that {@linkplain io.berth.framework.PreemptionExtensions#rankOf ranks} pods also promises to report the node to {@link
 * io.berth.framework.Handle#nodeChanges} when the rank of a placed pod changes although its object stays the same.
 */
public interface FailureSigner extends Plugin {
  /**
   * Returns everything of a pod that the plugin's decisions depend on, apart from the pod's priority and the plugin's {@link
   * io.berth.framework.FilterPlugin#filterSignature}. Called on the scheduling thread after a failed attempt that PreFilter has passed.
   *
   * <p>Pods with equal signatures must be treated alike in every later state of the cluster too. If that ends for a pod although its
   * object stays the same, the plugin activates the pod, or reports it to {@link io.berth.framework.QueueOrder#keysChanged}.
   *
   * @return an immutable object with {@code equals} and {@code hashCode}, or {@code null} if the pod must be retried by itself
   */
  default @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    return "";
  }
}
