package io.berth.objects.internal;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the phase of a pod, whose status may be absent.
 *
 * <p>Source: pkg/api/v1/pod/util.go (IsPodTerminal), v1.38.0-rc.0.
 */
public final class PodPhases {
  private PodPhases() {}

  /** Returns the pod's phase, or the empty string if it has none. */
  public static String of(Pod pod) {
    return pod.getStatus() == null ? "" : Objects.toString(pod.getStatus().getPhase(), "");
  }

  /** Returns whether the pod has succeeded or failed. It then never runs again, and takes no room. */
  public static boolean isFinished(Pod pod) {
    return isFinished(pod.getStatus());
  }

  /** Returns whether a pod with this status has succeeded or failed. */
  public static boolean isFinished(@Nullable PodStatus status) {
    return status != null && ("Succeeded".equals(status.getPhase()) || "Failed".equals(status.getPhase()));
  }
}
