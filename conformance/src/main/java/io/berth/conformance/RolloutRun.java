package io.berth.conformance;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.Beans;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.controllers.DaemonSetController;
import io.berth.simulator.controllers.DeploymentController;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.controllers.StatefulSetController;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A Deployment, StatefulSet or DaemonSet under the simulated controllers, in a story of the {@link ControllerSuite}. */
final class RolloutRun implements ControllerSuite.Run {
  private static final DateTimeFormatter MINUTE_AND_SECOND = DateTimeFormatter.ofPattern("mm:ss");

  private final InMemoryCluster cluster;

  RolloutRun(JsonNode input, VirtualTime time) {
    cluster = InMemoryCluster.builder(time, time.executor()).admission(true).build();
    input.path("nodes")
        .forEach(name -> cluster.create(new NodeBuilder().withNewMetadata().withName(name.asString()).endMetadata().build()));
    ReplicaSetController.on(time, cluster).start();
    DeploymentController.on(time, new SlowUpdates(cluster, time)).start();
    StatefulSetController.on(time, cluster).start();
    DaemonSetController.on(time, cluster).start();
  }

  @Override
  public boolean take(JsonNode step) {
    if (step.has("pod")) {
      Optional<Pod> pod = cluster.list(ResourceKind.PODS).stream().filter(each -> describe(each).equals(step.path("pod").asString()))
          .min(Comparator.comparing(each -> each.getMetadata().getUid()));
      pod.ifPresent(found -> change(found, step));
      return pod.isPresent();
    }
    if (step.has("quota")) {
      cluster.create(new ResourceQuotaBuilder().withNewMetadata().withNamespace("default").withName("pods").endMetadata()
          .withNewSpec().addToHard("pods", new Quantity(step.path("quota").asString())).endSpec().build());
    } else {
      apply(step.path("apply"));
    }
    return true;
  }

  private void apply(JsonNode manifest) {
    HasMetadata workload = switch (manifest.path("kind").asString()) {
      case "Deployment" -> KubeObjects.read(manifest, Deployment.class);
      case "StatefulSet" -> KubeObjects.read(manifest, StatefulSet.class);
      default -> KubeObjects.read(manifest, DaemonSet.class);
    };
    HasMetadata stored = cluster.get(workload);
    if (stored == null) {
      cluster.create(workload);
    } else {
      HasMetadata next = Beans.shallow(stored);
      Beans.set(next, "spec", Beans.get(workload, "spec"));
      cluster.update(next);
    }
  }

  private void change(Pod pod, JsonNode step) {
    if (step.has("delete")) {
      cluster.delete(pod);
    } else if (step.has("remove")) {
      cluster.remove(pod);
    } else {
      cluster.update(pod.edit().editSpec().withNodeName(step.has("node") ? step.path("node").asString() : nodeOf(pod)).endSpec()
          .withStatus(KubeObjects.read(step.path("status"), PodStatus.class)).build());
    }
  }

  @Override
  public JsonNode state() {
    ObjectNode state = KubeObjects.object();
    state.put("pods", cluster.list(ResourceKind.PODS).stream().map(this::describe).sorted().collect(Collectors.joining(", ")));
    ObjectNode sets = state.putObject("sets");
    for (ReplicaSet set : cluster.list(ResourceKind.REPLICA_SETS)) {
      ReplicaSetStatus status = set.getStatus();
      sets.putObject(set.getSpec().getTemplate().getSpec().getContainers().get(0).getImage())
          .put("replicas", set.getSpec().getReplicas())
          .put("pods", status.getReplicas())
          .put("ready", status.getReadyReplicas())
          .put("available", status.getAvailableReplicas())
          .put("revision", set.getMetadata().getAnnotations().get(AnnotationKeys.REVISION))
          .put("desired", set.getMetadata().getAnnotations().get(AnnotationKeys.DESIRED_REPLICAS))
          .set("conditions", KubeObjects.strings(
              status.getConditions().stream().map(each -> each.getType() + " " + each.getStatus() + " " + each.getReason()).toList()));
    }
    return state;
  }

  /** Returns the words by which the story names the pod. Upstream's controllers choose by chance among pods with the same words. */
  private String describe(Pod pod) {
    return switch (pod.getMetadata().getOwnerReferences().get(0).getKind()) {
      case "StatefulSet" -> pod.getMetadata().getName() + " " + imageAndStage(pod);
      case "ReplicaSet" -> imageAndStage(pod) + ageAndNode(pod);
      default -> imageAndStage(pod) + neighbours(pod);
    };
  }

  private static String ageAndNode(Pod pod) {
    String created = " of " + MINUTE_AND_SECOND.format(OffsetDateTime.parse(pod.getMetadata().getCreationTimestamp()));
    List<ContainerStatus> containers = pod.getStatus().getContainerStatuses();
    return containers.isEmpty() ? created : created + " on " + nodeOf(pod) + " #" + containers.get(0).getRestartCount();
  }

  private String neighbours(Pod pod) {
    return cluster.list(ResourceKind.PODS).stream().filter(other -> !other.equals(pod) && nodeOf(other).equals(nodeOf(pod)))
        .map(other -> " beside " + imageAndStage(other)).sorted().collect(Collectors.joining());
  }

  /** Returns the node of a bound pod, or the one that a DaemonSet's pod is meant for. */
  private static String nodeOf(Pod pod) {
    Affinity affinity = pod.getSpec().getAffinity();
    return affinity == null ? pod.getSpec().getNodeName() : affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()
        .getNodeSelectorTerms().get(0).getMatchFields().get(0).getValues().get(0);
  }

  private static String imageAndStage(Pod pod) {
    boolean isReady =
        pod.getStatus().getConditions().stream().anyMatch(each -> each.getType().equals("Ready") && each.getStatus().equals("True"));
    String stage = isReady ? "Ready" : pod.getStatus().getPhase();
    return pod.getSpec().getContainers().get(0).getImage() + " " + (pod.isMarkedForDeletion() ? "Terminating" : stage);
  }
}
