package io.berth.opsche.enforce;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/** Looks up what has become of the pods of a plan. */
final class LivePods {
  private LivePods() {}

  /** Returns the latest version of this very pod, or {@code null} if it is deleted or another pod has its name. */
  static @Nullable PodInfo latest(Handle handle, @Nullable PodInfo pod) {
    PodInfo known = pod == null ? null : handle.pod(pod.key());
    return pod != null && known != null && known.uid().equals(pod.uid()) ? known : null;
  }

  static boolean isBound(Handle handle, PodInfo pod) {
    PodInfo known = latest(handle, pod);
    return known != null && !known.nodeName().isEmpty();
  }

  /** Returns whether this very pod exists and still needs a node. */
  static boolean isPending(Handle handle, @Nullable PodInfo pod) {
    PodInfo known = latest(handle, pod);
    return known != null && known.nodeName().isEmpty() && !known.terminating();
  }
}
