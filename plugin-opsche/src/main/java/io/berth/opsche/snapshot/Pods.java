package io.berth.opsche.snapshot;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The classification of a pod by its own fields. Thread-safe. */
public final class Pods {
  /** The label that protects a pod when its value is {@code true}. */
  public static final String PROTECTED_LABEL = "opsche.berth.io/protected";

  private static final String SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
  private static final int SYSTEM_CRITICAL_PRIORITY = 2_000_000_000;
  private static final int NEW_POD_COST = 1000;
  private static final int COST_PER_LOG_SECOND = 55;

  private Pods() {}

  /** Returns whether plans leave the pod alone altogether: it is never evicted, planned or held back. */
  public static boolean isProtected(PodInfo pod) {
    return pod.priority() >= SYSTEM_CRITICAL_PRIORITY
        || pod.namespace().equals("kube-system")
        || "true".equals(pod.labels().get(PROTECTED_LABEL))
        || isNodeAgent(pod);
  }

  /** Returns the pod's controller as {@code Kind/namespace/name}, or {@code null} for a standalone pod. */
  public static @Nullable String workload(PodInfo pod) {
    OwnerReference owner = controller(pod);
    return owner == null ? null : owner.getKind() + "/" + pod.namespace() + "/" + owner.getName();
  }

  /** Returns the reasons, liftable ones included, that keep a pod on its node. */
  static List<Pin> pins(PodInfo pod) {
    if (pod.terminating()) {
      return List.of(Pin.TERMINATING);
    }
    if (isProtected(pod)) {
      return List.of(isNodeAgent(pod) ? Pin.NODE_AGENT : Pin.PROTECTED);
    }
    if (!pod.nodeName().equals(pod.pod().getSpec().getNodeName())) {
      return List.of(Pin.BINDING);
    }
    List<Pin> pins = new ArrayList<>();
    OwnerReference owner = controller(pod);
    if (owner == null) {
      pins.add(Pin.STANDALONE);
    } else if ("Job".equals(owner.getKind())) {
      pins.add(Pin.JOB);
    }
    if (annotation(pod, SAFE_TO_EVICT).equals("false")) {
      pins.add(Pin.NOT_SAFE_TO_EVICT);
    }
    for (Volume volume : pod.pod().getSpec().getVolumes()) {
      if (volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null) {
        pins.add(Pin.VOLUME_CLAIM);
      } else if (isLocal(volume) && !isDisposable(pod, volume)) {
        pins.add(Pin.LOCAL_VOLUME);
      }
    }
    return pins;
  }

  /** Returns a cost that grows with the logarithm of the running time and stays below that of two new pods. */
  static int moveCost(PodInfo pod, Instant now) {
    Instant start = pod.startTime();
    long seconds = start == null ? 0 : Math.max(0, now.getEpochSecond() - start.getEpochSecond());
    return NEW_POD_COST + (int) Math.min(NEW_POD_COST - 1, COST_PER_LOG_SECOND * StrictMath.log1p((double) seconds));
  }

  private static boolean isLocal(Volume volume) {
    return volume.getHostPath() != null || (volume.getEmptyDir() != null && !"Memory".equals(volume.getEmptyDir().getMedium()));
  }

  private static boolean isDisposable(PodInfo pod, Volume volume) {
    return annotation(pod, SAFE_TO_EVICT).equals("true")
        || Arrays.asList(annotation(pod, SAFE_TO_EVICT + "-local-volumes").split(",", -1)).contains(volume.getName());
  }

  /** Returns whether the pod belongs to its node: it is a DaemonSet pod or a static pod. */
  public static boolean isNodeAgent(PodInfo pod) {
    OwnerReference owner = controller(pod);
    return (owner != null && ("DaemonSet".equals(owner.getKind()) || "Node".equals(owner.getKind())))
        || !annotation(pod, "kubernetes.io/config.mirror").isEmpty();
  }

  private static String annotation(PodInfo pod, String key) {
    Map<String, String> annotations = pod.pod().getMetadata().getAnnotations();
    return annotations == null ? "" : Objects.requireNonNullElse(annotations.get(key), "");
  }

  private static @Nullable OwnerReference controller(PodInfo pod) {
    for (OwnerReference owner : pod.pod().getMetadata().getOwnerReferences()) {
      if (Boolean.TRUE.equals(owner.getController())) {
        return owner;
      }
    }
    return null;
  }
}
