package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.OwnerReference;
import org.jspecify.annotations.Nullable;

/** The object that controls a pod. Each revision of a Deployment is one, since it has its own ReplicaSet. */
public record ControllerRef(String kind, String namespace, String name) {
  /** Returns the pod's controller, or {@code null} for a standalone pod. */
  public static @Nullable ControllerRef of(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    return owner == null ? null : new ControllerRef(owner.getKind(), pod.namespace(), owner.getName());
  }

  /** Returns the {@link #key} of the pod's controller, or {@code null} for a standalone pod. */
  public static @Nullable String keyOf(PodInfo pod) {
    ControllerRef controller = of(pod);
    return controller == null ? null : controller.key();
  }

  /** Returns the {@link #key} of the pod's controller, or {@code Pod/namespace/name} for a standalone pod. */
  public static String keyOrPod(PodInfo pod) {
    ControllerRef controller = of(pod);
    return controller == null ? "Pod/" + pod.key() : controller.key();
  }

  /** Returns {@code Kind/namespace/name}. The stored state has this spelling. */
  public String key() {
    return kind + "/" + namespace + "/" + name;
  }
}
