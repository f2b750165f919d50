package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expect;
import static io.berth.conformance.cluster.Checks.expectEquals;

import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks of an installed chart with the values for a GPU cluster and the queue policy: the rights on the owners of pods, and what
 * Kubernetes' own controllers may do to bound pods. In each workload, only the top owner names the queue.
 */
final class ChartOwners {
  private static final String NAMESPACE = "owners";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  /** The custom workloads that the manual names. Each line has the kinds from the top owner down. */
  private static final List<String> WORKLOADS = List.of(
      "trainer.kubeflow.org/TrainJob jobset.x-k8s.io/JobSet",
      "leaderworkerset.x-k8s.io/LeaderWorkerSet",
      "ray.io/RayJob ray.io/RayCluster",
      "ray.io/RayService ray.io/RayCluster",
      "kubeflow.org/PyTorchJob",
      "kubeflow.org/MPIJob",
      "kubeflow.org/Notebook",
      "batch.volcano.sh/Job",
      "sparkoperator.k8s.io/ScheduledSparkApplication sparkoperator.k8s.io/SparkApplication",
      "argoproj.io/Rollout",
      "argoproj.io/CronWorkflow argoproj.io/Workflow",
      "serving.knative.dev/Service serving.knative.dev/Configuration serving.knative.dev/Revision",
      "kubevirt.io/VirtualMachine kubevirt.io/VirtualMachineInstance");
  private static final String POD_SPEC = """
      {schedulerName: berth, restartPolicy: %s, terminationGracePeriodSeconds: 0, nodeSelector: {pool: main},
        containers: [{name: c, image: c, resources: {requests: {cpu: 1}}}]}""";

  private final World world;
  private final KubernetesClient client;

  ChartOwners(World world) {
    this.world = world;
    this.client = world.client();
  }

  /** Comes first, since it creates the namespace. */
  void readsCustomWorkloads() throws InterruptedException {
    world.namespace(NAMESPACE);
    createQueue("closed", 0);
    for (int i = 0; i < WORKLOADS.size(); i++) {
      createCustomWorkload("custom-" + i, WORKLOADS.get(i));
    }
    for (int i = 0; i < WORKLOADS.size(); i++) {
      Resource<Pod> pod = client.pods().inNamespace(NAMESPACE).withName("custom-" + i);
      await("a decision on the pod of " + WORKLOADS.get(i), () -> isBound(pod.require()) || isAtLimit(pod.require()));
      expect(!isBound(pod.require()), "the pod of " + WORKLOADS.get(i) + " runs under a limit of 0");
    }
  }

  /** Each custom workload is refused another queue, and still takes other labels. */
  void keepsCustomWorkloadsInTheirQueue() {
    for (int i = 0; i < WORKLOADS.size(); i++) {
      String[] top = WORKLOADS.get(i).split("[ /]", -1);
      var workload = client.genericKubernetesResources(top[0] + "/v1", top[1]).inNamespace(NAMESPACE).withName("custom-" + i);
      expect(refusesLabel(workload, "kai.scheduler/queue"), "a " + top[1] + " can change its queue");
      expect(!refusesLabel(workload, "team"), "a " + top[1] + " cannot get another label");
    }
  }

  void namesMissingRight() throws InterruptedException {
    createCustomWorkload("unlisted", "example.com/Trainer");
    awaitEvent("unlisted", "OwnerUnreadable", "grant list and watch on trainers.example.com, in the Helm chart with queues.ownerKinds");
  }

  /** The ReplicaSet can release the pod, and creates a replacement. The released pod keeps its room in the queue. */
  void releasesRelabelledPod() throws InterruptedException {
    createQueue("two-pods", 2);
    client.resource("""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: owners, labels: {kai.scheduler/queue: two-pods}}
        spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: %s}}
        """.formatted(POD_SPEC.formatted("Always"))).create();
    await("two bound replicas", () -> count("web", ChartOwners::isBound) == 2);
    Resource<Pod> debugged = client.resource(pods("web").get(0));
    await("the policy to refuse a tenant's change of owners", () -> refusesRelease(debugged));
    await("the policy to refuse another queue for a Deployment without a ready pod",
        () -> refusesLabel(client.apps().deployments().inNamespace(NAMESPACE).withName("web"), "kai.scheduler/queue"));

    debugged.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\": {\"labels\": {\"app\": \"debug\"}}}");

    await("the release of the pod", () -> debugged.require().getMetadata().getOwnerReferences().isEmpty());
    awaitEvent(debugged.require().getMetadata().getName(), "OwnerLost", "charged to queue two-pods; delete the pod");
    await("a replacement that waits at the limit", () -> count("web", ChartOwners::isAtLimit) == 1);
    debugged.delete();
    await("the binding of the replacement", () -> count("web", ChartOwners::isBound) == 2);
  }

  /** The garbage collector can release a ReplicaSet with a ready pod, whose pods keep their room in the queue. */
  void orphansDeployment() throws InterruptedException {
    pods("web").forEach(pod -> setStatus(pod, "{\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]}"));
    var deployment = client.apps().deployments().inNamespace(NAMESPACE).withName("web");
    await("ready replicas", () -> deployment.require().getStatus().getReadyReplicas() != null);

    deployment.withPropagationPolicy(DeletionPropagation.ORPHAN).delete();

    await("the deletion of the Deployment", () -> deployment.get() == null);
    for (Pod pod : pods("web")) {
      awaitEvent(pod.getMetadata().getName(), "OwnerLost", "no longer belongs to Deployment web");
    }
  }

  /** Only the scheduler's stored state has the queue of the orphaned Deployment's pods. */
  void awaitRefusedResizeOfOrphan() throws InterruptedException {
    Pod larger = pods("web").stream().filter(ChartOwners::isBound).findFirst().orElseThrow().edit().editMetadata()
        .withResourceVersion(null).endMetadata().editSpec().editFirstContainer().editResources().addToRequests("cpu", new Quantity("2"))
        .endResources().endContainer().endSpec().build();
    String path = "/api/v1/namespaces/" + NAMESPACE + "/pods/" + larger.getMetadata().getName() + "/resize?dryRun=All";
    await("the refusal of a resize", () -> {
      try {
        client.raw(path, "PUT", larger);
        return false;
      } catch (KubernetesClientException refused) {
        expect(String.valueOf(refused.getMessage()).contains("CPU of queue two-pods: Allocated 2000m"), refused.toString());
        return true;
      }
    });
  }

  /** A deletion without options orphans the pods of a Job. */
  void deletesFinishedJob() throws InterruptedException {
    createQueue("one-pod", 1);
    client.resource("""
        apiVersion: batch/v1
        kind: Job
        metadata: {name: once, namespace: owners, labels: {kai.scheduler/queue: one-pod}}
        spec: {template: {metadata: {labels: {app: once}}, spec: %s}}
        """.formatted(POD_SPEC.formatted("Never"))).create();
    await("the Job's bound pod", () -> count("once", ChartOwners::isBound) == 1);
    Pod pod = pods("once").get(0);
    setStatus(pod, "{\"phase\": \"Succeeded\"}");
    var job = client.batch().v1().jobs().inNamespace(NAMESPACE).withName("once");
    await("the Job's completion", () -> job.require().getStatus().getCompletionTime() != null);
    expect(!refusesRelease(client.resource(pod)), "the policy protects a finished pod");

    client.raw("/apis/batch/v1/namespaces/" + NAMESPACE + "/jobs/once", "DELETE", null);

    await("the deletion of the Job", () -> job.get() == null);
    expectEquals(List.of(), client.resource(pod).require().getMetadata().getOwnerReferences(), "the owners of the pod");
  }

  private void createQueue(String name, int cpus) {
    client.resource(KaiQueue.of(name, "").withLimit("cpu", cpus * 1000)).create();
  }

  /** Creates an object of each kind, and a pod of the last one. The top owner names the queue {@code closed}. */
  private void createCustomWorkload(String name, String kinds) throws InterruptedException {
    Map<String, Object> metadata = Map.of("name", name, "labels", Map.of("kai.scheduler/queue", "closed"));
    for (String groupKind : kinds.split(" ", -1)) {
      String[] parts = groupKind.split("/", -1);
      String plural = parts[1].toLowerCase(Locale.ROOT) + "s";
      client.resource("""
          apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata: {name: %1$s.%2$s, annotations: {api-approved.kubernetes.io: unapproved}} # groups below k8s.io need it
          spec:
            group: %2$s
            scope: Namespaced
            names: {kind: %3$s, plural: %1$s}
            versions:
            - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
          """.formatted(plural, parts[0], parts[1])).serverSideApply();
      String path = "/apis/" + parts[0] + "/v1/namespaces/" + NAMESPACE + "/" + plural;
      await("the kind " + groupKind, () -> client.raw(path) != null);
      String created = client.raw(path, "POST", Map.of("apiVersion", parts[0] + "/v1", "kind", parts[1], "metadata", metadata));
      String uid = JsonMapper.shared().readTree(created).at("/metadata/uid").asString();
      metadata = Map.of("name", name, "ownerReferences",
          List.of(Map.of("apiVersion", parts[0] + "/v1", "kind", parts[1], "name", name, "uid", uid, "controller", true)));
    }
    client.resource("apiVersion: v1\nkind: Pod\nmetadata: %s\nspec: %s"
        .formatted(JsonMapper.shared().writeValueAsString(metadata), POD_SPEC.formatted("Never"))).inNamespace(NAMESPACE).create();
  }

  private static boolean refusesRelease(Resource<Pod> pod) {
    return refuses(pod, "{\"ownerReferences\": null}", "the owner of a bound pod");
  }

  private static boolean refusesLabel(Resource<?> workload, String key) {
    return refuses(workload, "{\"labels\": {\"" + key + "\": \"other\"}}", "the labels that give the queue");
  }

  private static boolean refuses(Resource<?> object, String metadata, String reason) {
    try {
      object.dryRun().patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\": " + metadata + "}");
      return false;
    } catch (KubernetesClientException refused) {
      expect(String.valueOf(refused.getMessage()).contains(reason), "a refusal for another reason: " + refused);
      return true;
    }
  }

  private void setStatus(Pod pod, String status) {
    client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": " + status + "}");
  }

  private List<Pod> pods(String app) {
    return client.pods().inNamespace(NAMESPACE).withLabel("app", app).list().getItems();
  }

  private long count(String app, Predicate<Pod> test) {
    return pods(app).stream().filter(test).count();
  }

  private static boolean isBound(Pod pod) {
    return pod.getSpec().getNodeName() != null;
  }

  private static boolean isAtLimit(Pod pod) {
    return pod.getStatus().getConditions().stream().anyMatch(condition -> String.valueOf(condition.getMessage()).contains("CPU limit"));
  }

  private void awaitEvent(String pod, String reason, String text) throws InterruptedException {
    await("the event " + reason + " of pod " + pod, () -> client.events().v1().events().inNamespace(NAMESPACE)
        .withField("regarding.name", pod).withField("reason", reason).list().getItems().stream()
        .anyMatch(event -> event.getNote().contains(text)));
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    Checks.await(TIMEOUT, what, condition);
  }
}
