package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import java.util.List;

/** The labels that KubeRay gives its pods. Source: ray-operator/controllers/ray/utils/constant.go, KubeRay v1.8.0. */
public final class RayPods {
  private RayPods() {}

  /** Returns the name of the pod's RayCluster, or the empty string. */
  public static String clusterOf(PodInfo pod) {
    return pod.labels().getOrDefault("ray.io/cluster", "");
  }

  public static boolean isInCluster(PodInfo pod) {
    return !clusterOf(pod).isEmpty();
  }

  /** Returns the name of the pod's replica if that has several hosts, or else the empty string. */
  public static String replicaOf(PodInfo pod) {
    return pod.labels().getOrDefault("ray.io/worker-group-replica-name", "");
  }

  /** Returns the name of the pod's worker group, or the empty string. */
  public static String workerGroupOf(PodInfo pod) {
    return pod.labels().getOrDefault("ray.io/group", "");
  }

  /** Returns whether the pods are Ray's workers without a head. */
  public static boolean lackHead(List<PodInfo> pods) {
    return pods.stream().anyMatch(RayPods::isInCluster) && pods.stream().noneMatch(RayPods::isHead);
  }

  public static boolean isHead(PodInfo pod) {
    return "head".equals(pod.labels().get("ray.io/node-type"));
  }

  /** Returns whether the pod submits a RayJob. It names the job's PodGroup, but is created only when the cluster runs. */
  public static boolean isSubmitter(PodInfo pod) {
    return "RayJob".equals(pod.labels().get("ray.io/originated-from-crd")) && clusterOf(pod).isEmpty();
  }
}
