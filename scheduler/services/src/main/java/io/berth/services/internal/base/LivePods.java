package io.berth.services.internal.base;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/** Looks up what has become of a pod, as the watch shows it now. A later pod of the same name is another pod. */
public final class LivePods {
  private LivePods() {}

  /** Returns the latest version of this very pod, or {@code null} if it is deleted or none is given. */
  public static @Nullable PodInfo latest(Handle handle, @Nullable PodInfo pod) {
    if (pod == null) {
      return null;
    }
    PodInfo known = handle.pod(pod.key());
    return known != null && known.uid().equals(pod.uid()) ? known : null;
  }

  /** Returns whether this very pod is terminating or gone. */
  public static boolean isGoing(Handle handle, PodInfo pod) {
    PodInfo known = latest(handle, pod);
    return known == null || known.terminating();
  }

  /** Returns whether this very pod exists and has a node. */
  public static boolean isBound(Handle handle, PodInfo pod) {
    PodInfo known = latest(handle, pod);
    return known != null && !known.nodeName().isEmpty();
  }

  /** Returns whether this very pod exists and still needs a node. */
  public static boolean isPending(Handle handle, @Nullable PodInfo pod) {
    PodInfo known = latest(handle, pod);
    return known != null && known.nodeName().isEmpty() && !known.terminating();
  }
}
