package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The two kinds of pods that do not end by themselves. A <em>session</em>, such as a notebook, a virtual machine or a Ray cluster, has state
 * that an eviction destroys. Its {@code restartPolicy} does not tell it from a job. A <em>plain server</em> is simply started again.
 */
public final class LongRunning {
  /** Marks any other pod as a session. */
  private static final String ANNOTATION = AnnotationKeys.SESSION;
  private static final Set<String> LABELS =
      Stream.concat(Operators.sessionLabels(), Stream.of("hub.jupyter.org/username")).collect(Collectors.toUnmodifiableSet());
  private static final Map<String, String> LABEL_VALUES =
      Map.of("component", "singleuser-server", "app.kubernetes.io/component", "singleuser-server", "kubevirt.io", "virt-launcher");

  private LongRunning() {}

  /** Returns whether the pod is a session. The annotation, if it is there, decides either way. */
  public static boolean isSession(PodInfo pod) {
    Map<String, String> annotations = pod.pod().getMetadata().getAnnotations();
    String stated = annotations == null ? null : annotations.get(ANNOTATION);
    if (stated != null) {
      return !stated.equalsIgnoreCase("false");
    }
    for (Map.Entry<String, String> label : pod.labels().entrySet()) {
      if (LABELS.contains(label.getKey()) || LABEL_VALUES.entrySet().contains(label)) {
        return true;
      }
    }
    return Operators.controllerHas(pod, KindTrait.SESSION);
  }

  public static boolean restartsAlways(PodInfo pod) {
    return requireNonNullElse(pod.pod().getSpec().getRestartPolicy(), "Always").equals("Always");
  }

  /** Returns whether a pod that has succeeded has done its work. A server or session that is stopped succeeds too, if it exits with 0. */
  public static boolean hasCompleted(PodInfo pod) {
    return "Succeeded".equals(pod.pod().getStatus().getPhase()) && !"Always".equals(pod.pod().getSpec().getRestartPolicy())
        && !isSession(pod);
  }

  /** Returns whether the pod is a server that its controller replaces, and no session. */
  public static boolean isPlainServer(PodInfo pod) {
    return restartsAlways(pod) && OwnerReferences.controllerOf(pod.pod()) != null && !isSession(pod);
  }

  /** Returns whether the pod is a plain server of a ReplicaSet or StatefulSet. */
  public static boolean isReplicaOfService(PodInfo pod) {
    return (OwnerReferences.hasControllerOfKind(pod.pod(), "ReplicaSet") || OwnerReferences.hasControllerOfKind(pod.pod(), "StatefulSet"))
        && isPlainServer(pod);
  }
}
