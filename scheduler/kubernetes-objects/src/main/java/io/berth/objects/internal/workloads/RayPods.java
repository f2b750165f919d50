package io.berth.objects.internal.workloads;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** KubeRay's kinds, and the labels of their pods. Source: ray-operator/controllers/ray/utils/constant.go, KubeRay v1.8.0. */
public final class RayPods implements Operator {
  private static final String GROUP = "ray.io";
  public static final ResourceKind<GenericKubernetesResource> JOBS =
      new ResourceKind<>(GROUP, "v1", "rayjobs", "RayJob", true, GenericKubernetesResource.class);
  public static final ResourceKind<GenericKubernetesResource> CLUSTERS =
      new ResourceKind<>(GROUP, "v1", "rayclusters", "RayCluster", true, GenericKubernetesResource.class);

  /** The label by which a workload names its priority class. */
  public static final String PRIORITY_LABEL = "ray.io/priority-class-name";
  public static final String CLUSTER_LABEL = "ray.io/cluster";
  public static final String WORKER_GROUP_LABEL = "ray.io/group";
  public static final String REPLICA_LABEL = "ray.io/worker-group-replica-name";
  public static final String REPLICA_INDEX_LABEL = "ray.io/worker-group-replica-index";
  public static final String HOST_INDEX_LABEL = "ray.io/replica-host-index";
  private static final String NODE_TYPE_LABEL = "ray.io/node-type";

  private static final String HEAD = "head";
  private static final String WORKERS = "workers";
  private static final Map<String, Set<String>> DELETED_ROLES =
      Map.of("DeleteCluster", Set.of(HEAD, WORKERS), "DeleteSelf", Set.of(HEAD, WORKERS), "DeleteWorkers", Set.of(WORKERS));

  RayPods() {}

  @Override
  public List<Kind> kinds() {
    return List.of(
        Kind.of(GROUP, CLUSTERS.kind(), KindTrait.MINIMUM_IN_SPEC, KindTrait.SESSION, KindTrait.SCALES),
        Kind.of(GROUP, JOBS.kind(), KindTrait.MINIMUM_IN_SPEC, KindTrait.NO_SCHEDULER_PLUGINS_GROUP),
        Kind.of(GROUP, "RayService", KindTrait.MINIMUM_IN_SPEC, KindTrait.SUBMITS_JOBS, KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
  }

  @Override
  public Set<String> sessionLabels() {
    return Set.of(CLUSTER_LABEL, NODE_TYPE_LABEL);
  }

  @Override
  public String leaderLabel(UnaryOperator<String> valueOfLabel) {
    return valueOfLabel.apply(NODE_TYPE_LABEL).equals("head") ? NODE_TYPE_LABEL : "";
  }

  @Override
  public boolean isAwaitedByWorkers(PodInfo pod) {
    return isHead(pod);
  }

  /** Returns whether a kind, given as {@code group/Kind}, is KubeRay's. */
  public static boolean ownsGroupKind(String groupKind) {
    return groupKind.startsWith(GROUP + "/");
  }

  /** Returns whether a simulation, which knows only the name, takes a kind for KubeRay's. */
  public static boolean ownsKind(String kind) {
    return kind.startsWith("Ray");
  }

  /** Returns the name of the pod's RayCluster, or the empty string. */
  public static String clusterOf(PodInfo pod) {
    return pod.labels().getOrDefault(CLUSTER_LABEL, "");
  }

  public static boolean isInCluster(PodInfo pod) {
    return !clusterOf(pod).isEmpty();
  }

  /** Returns the name of the pod's replica if that has several hosts, or else the empty string. */
  public static String replicaOf(PodInfo pod) {
    return pod.labels().getOrDefault(REPLICA_LABEL, "");
  }

  /** Returns the name of the pod's worker group, or the empty string. */
  public static String workerGroupOf(PodInfo pod) {
    return pod.labels().getOrDefault(WORKER_GROUP_LABEL, "");
  }

  /** Returns whether the pods are Ray's workers without a head. */
  public static boolean lackHead(List<PodInfo> pods) {
    return pods.stream().anyMatch(RayPods::isInCluster) && pods.stream().noneMatch(RayPods::isHead);
  }

  public static boolean isHead(PodInfo pod) {
    return marksHead(pod.labels());
  }

  public static boolean marksHead(Map<String, String> labels) {
    return "head".equals(labels.get(NODE_TYPE_LABEL));
  }

  public static boolean isWorker(PodInfo pod) {
    return "worker".equals(pod.labels().get(NODE_TYPE_LABEL));
  }

  /** Returns whether the pod submits a RayJob. It names the job's PodGroup, but is created only when the cluster runs. */
  public static boolean isSubmitter(PodInfo pod) {
    return JOBS.kind().equals(pod.labels().get("ray.io/originated-from-crd")) && clusterOf(pod).isEmpty();
  }

  /** Returns the role by which {@link #rolesDeletedOnSuccess} names the pod. */
  public static String roleOf(PodInfo pod) {
    return isWorker(pod) ? WORKERS : HEAD;
  }

  /**
   * Returns the roles whose pods KubeRay deletes when this RayJob succeeds. The simulation's workload rule differs for a deletion rule that
   * has both or neither of {@code jobStatus} and {@code jobDeploymentStatus}: it ignores the former, and applies the latter.
   */
  public static Set<String> rolesDeletedOnSuccess(GenericKubernetesResource job) {
    return policiesOnSuccess(fieldsOf(job.getAdditionalProperties().get("spec")))
        .flatMap(policy -> DELETED_ROLES.getOrDefault(String.valueOf(policy), Set.of()).stream()).collect(Collectors.toSet());
  }

  /** A {@code deletionStrategy} has either {@code deletionRules}, or {@code onSuccess} and {@code onFailure}. */
  private static Stream<@Nullable Object> policiesOnSuccess(Map<?, ?> spec) {
    if (!(spec.get("deletionStrategy") instanceof Map<?, ?> strategy)) {
      return Objects.equals(spec.get("shutdownAfterJobFinishes"), true) ? Stream.of("DeleteCluster") : Stream.empty();
    }
    Stream<Map<?, ?>> rules = strategy.get("deletionRules") instanceof List<?> list
        ? list.stream().<Map<?, ?>>map(RayPods::fieldsOf)
            .filter(rule -> "SUCCEEDED".equals(fieldsOf(rule.get("condition")).get("jobStatus")))
        : Stream.of(fieldsOf(strategy.get("onSuccess")));
    return rules.map(rule -> rule.get("policy"));
  }

  private static Map<?, ?> fieldsOf(@Nullable Object tree) {
    return tree instanceof Map<?, ?> fields ? fields : Map.of();
  }
}
