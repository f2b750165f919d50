package io.berth.opsche.snapshot;

import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.LeaderWorkerSetPods;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.objects.internal.workloads.ReplicaNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The classification of a pod by its own fields. Thread-safe. */
public final class Pods {
  /** The label that protects a pod when its value is {@code true}. */
  public static final String PROTECTED_LABEL = "opsche.berth.io/protected";

  /** The spellings of Go's strconv.ParseBool, which KAI uses. */
  private static final Set<String> FALSE = Set.of("false", "False", "FALSE", "f", "F", "0");

  private static final int SYSTEM_CRITICAL_PRIORITY = 2_000_000_000;

  private Pods() {}

  /** Returns whether a scheduler's plans leave the pod alone altogether: it is never evicted, planned or held back. */
  public static boolean isProtected(PodInfo pod) {
    return isSystemPod(pod) || isAlwaysProtected(pod);
  }

  /** Returns whether the pod is in {@code kube-system} or system-critical. */
  public static boolean isSystemPod(PodInfo pod) {
    return pod.priority() >= SYSTEM_CRITICAL_PRIORITY || pod.namespace().equals("kube-system");
  }

  public static boolean isSafeToEvict(PodInfo pod) {
    return annotation(pod, AnnotationKeys.SAFE_TO_EVICT).equals("true");
  }

  private static boolean isAlwaysProtected(PodInfo pod) {
    return "true".equals(pod.labels().get(PROTECTED_LABEL)) || isNodeAgent(pod);
  }

  public static boolean runsOnce(PodInfo pod) {
    return List.of("Never", "OnFailure").contains(String.valueOf(pod.pod().getSpec().getRestartPolicy()));
  }

  /** Returns the reasons, liftable ones included, that keep a pod on its node, except for its being a system pod. */
  public static List<Pin> pins(PodInfo pod) {
    if (pod.terminating()) {
      return new ArrayList<>(List.of(Pin.TERMINATING));
    }
    if (isAlwaysProtected(pod)) {
      return new ArrayList<>(List.of(isNodeAgent(pod) ? Pin.NODE_AGENT : Pin.PROTECTED));
    }
    if (!pod.nodeName().equals(pod.pod().getSpec().getNodeName())) {
      return new ArrayList<>(List.of(Pin.BINDING));
    }
    if (sharesGpu(pod)) {
      return new ArrayList<>(List.of(Pin.GPU_FRACTION));
    }
    if (ExtraResources.areIn(pod.pod())) {
      return new ArrayList<>(List.of(Pin.NODE_RESOURCES));
    }
    List<Pin> pins = new ArrayList<>();
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    if (owner == null) {
      pins.add(Pin.STANDALONE);
    } else if ("Job".equals(owner.getKind())) {
      pins.add(Pin.JOB);
    } else if (runsOnce(pod)) {
      pins.add(Pin.RUNS_ONCE);
    } else if (pod.labels().containsKey("kueue.x-k8s.io/podset") && operatorPins(pod.labels()).isEmpty()) {
      pins.add(Pin.KUEUE_JOB);
    }
    if (annotation(pod, AnnotationKeys.SAFE_TO_EVICT).equals("false")) {
      pins.add(Pin.NOT_SAFE_TO_EVICT);
    }
    if (forbidsDisruption(pod.pod().getMetadata())) {
      pins.add(Pin.NO_DISRUPTION);
    }
    pins.addAll(volumePins(pod));
    pins.addAll(operatorPins(pod.labels()));
    return pins;
  }

  /** Returns the reasons why an operator would not take the move of a pod with these labels well. */
  public static List<Pin> operatorPins(Map<String, String> labels) {
    if (RayPods.marksHead(labels)) {
      return List.of(Pin.RAY_HEAD);
    }
    if (labels.containsKey(LeaderWorkerSetPods.NAME_LABEL)) {
      return List.of(Pin.LEADER_OR_WORKER);
    }
    return "true".equals(labels.get("kueue.x-k8s.io/managed")) ? List.of(Pin.KUEUE) : List.of();
  }

  /** A Ray cluster survives the move of a worker, so a worker counts as a session only if it is annotated as one. */
  public static boolean isSession(PodInfo pod) {
    boolean rayWorker = RayPods.isWorker(pod) && annotation(pod, AnnotationKeys.SESSION).isEmpty();
    return !rayWorker && LongRunning.isSession(pod);
  }

  /** Berth neither counts nor allocates such shares, so it could not give a replacement one. */
  private static boolean sharesGpu(PodInfo pod) {
    Map<String, String> annotations = pod.pod().getMetadata().getAnnotations();
    return GpuNames.isKaiReservation(pod.labels())
        || (annotations != null && annotations.keySet().stream().anyMatch(AnnotationKeys::asksForGpuFraction));
  }

  public static List<Pin> volumePins(PodInfo pod) {
    List<Pin> pins = new ArrayList<>();
    for (Volume volume : pod.pod().getSpec().getVolumes()) {
      if (volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null) {
        pins.add(Pin.VOLUME_CLAIM);
      } else if (isLocal(volume) && !isDisposable(pod, volume)) {
        pins.add(Pin.LOCAL_VOLUME);
      }
    }
    return pins;
  }

  /** Returns whether a pod, workload or node has Karpenter's or KAI's annotation against voluntary disruption. */
  public static boolean forbidsDisruption(ObjectMeta metadata) {
    return annotation(metadata, AnnotationKeys.DO_NOT_DISRUPT).equals("true")
        || FALSE.contains(annotation(metadata, AnnotationKeys.SAFE_TO_DISRUPT));
  }

  /** Returns whether the pod's spec has changed since its creation. A finished resize leaves no other trace. */
  public static boolean wasEdited(PodInfo pod) {
    return Objects.requireNonNullElse(pod.pod().getMetadata().getGeneration(), 1L) > 1;
  }

  /** Returns whether the pod is being resized in place, or may have been. */
  public static boolean showsResize(PodInfo pod) {
    var status = pod.pod().getStatus();
    return wasEdited(pod) || !pod.resources().onNode().equals(pod.resources().incoming())
        || (status != null && status.getConditions().stream().anyMatch(each -> String.valueOf(each.getType()).startsWith("PodResize")));
  }

  private static boolean isLocal(Volume volume) {
    return volume.getHostPath() != null || (volume.getEmptyDir() != null && !"Memory".equals(volume.getEmptyDir().getMedium()));
  }

  private static boolean isDisposable(PodInfo pod, Volume volume) {
    return isSafeToEvict(pod)
        || Arrays.asList(annotation(pod, AnnotationKeys.SAFE_TO_EVICT_VOLUMES).split(",", -1)).contains(volume.getName());
  }

  /** Returns whether the pod belongs to its node: it is a DaemonSet pod or a static pod. */
  public static boolean isNodeAgent(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    return (owner != null && ("DaemonSet".equals(owner.getKind()) || "Node".equals(owner.getKind())))
        || !annotation(pod, AnnotationKeys.MIRROR_POD).isEmpty();
  }

  private static String annotation(PodInfo pod, String key) {
    return annotation(pod.pod().getMetadata(), key);
  }

  public static String annotation(@Nullable ObjectMeta metadata, String key) {
    Map<String, String> annotations = metadata == null ? null : metadata.getAnnotations();
    return annotations == null ? "" : Objects.requireNonNullElse(annotations.get(key), "");
  }

  /**
   * Returns the pod's controller, or its key if it has none. The pods of a Deployment count together, since a rollout spreads them
   * over several ReplicaSets.
   */
  public static String rootWorkload(PodInfo pod) {
    String kind = pod.labels().containsKey(ReplicaNames.ARGO_HASH) ? "Rollout" : "Deployment";
    return ReplicaNames.deploymentOf(pod.pod()).map(name -> kind + "/" + pod.namespace() + "/" + name)
        .orElseGet(() -> Objects.requireNonNullElse(ControllerRef.keyOf(pod), pod.key()));
  }
}
