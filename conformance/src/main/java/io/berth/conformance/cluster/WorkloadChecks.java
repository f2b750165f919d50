package io.berth.conformance.cluster;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.EditReplacePatchable;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The checks of {@code conformance/webhook} with workloads: upstream's controllers, {@code berth run}, the webhook and the policy. */
final class WorkloadChecks {
  private static final Duration TIMEOUT = WebhookInstallation.TIMEOUT;
  private static final String LABEL = "kai.scheduler/queue";
  private static final String TEMPLATE = """
      {metadata: {labels: {app: %s}}, spec: {schedulerName: kai-scheduler, restartPolicy: %s,
       containers: [{name: c, image: web, resources: {requests: {cpu: "1"}}}]}}""";

  private final World world;
  private final KubernetesClient client;
  private final WebhookInstallation webhook;
  private final BiFunction<String, Integer, String> dryResize;

  /** {@code dryResize} tries to give a pod so many CPUs, and returns the HTTP status and the answer. */
  WorkloadChecks(World world, WebhookInstallation webhook, BiFunction<String, Integer, String> dryResize) {
    this.world = world;
    this.client = world.client();
    this.webhook = webhook;
    this.dryResize = dryResize;
  }

  void run(Checks checks, BerthProcess.Command berth) throws IOException, InterruptedException {
    Path examples = berth.script().resolveSibling("examples/config");
    client.resourceList(Files.readString(examples.resolve("queues-rbac.yaml"))).create();
    client.resource(KaiQueue.of("team", "").withLimit("cpu", 2000)).create();
    client.resource(KaiQueue.of("batch", "").withLimit("cpu", 1000)).create();
    client.nodes().withName("n1").edit(node -> node.edit().editSpec().withTaints(List.of()).endSpec().build());
    world.controlPlane("controller-manager", "--controllers=deployment,replicaset,job,serviceaccount");
    String config = "--config=" + examples.resolve("queues.yaml");
    try (BerthProcess scheduler = berth.runAlone("queues.log", config)) {
      checks.check("a Deployment that has the queue label only on itself is held at the limit", () -> {
        client.resource("""
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default, labels: {%s: team}},
             spec: {replicas: 5, selector: {matchLabels: {app: web}}, template: %s}}
            """.formatted(LABEL, TEMPLATE.formatted("web", "Always"))).create();
        awaitHeld("web", 2, 3, "queue team over its CPU limit");
      });
      checks.check("its pod's resize past the limit is refused", () -> Checks.await(TIMEOUT, "the refusal",
          () -> dryResize.apply(bound("web").getMetadata().getName(), 2).matches("(?s)403.*CPU of queue team: Allocated 2000m.*")));
      checks.check("a Job with a misspelled queue is held, and runs within the limit once its label is corrected", this::correctedJob);
      checks.check("an owner that may not be read gives one warning, and the pods' own labels count", () -> unreadableOwner(scheduler));
      checks.check("berth run warns that KAI's scheduler appears to be installed",
          () -> Checks.expect(scheduler.said().contains("appears to be installed"), scheduler.said()));
      webhook.register("--queue-namespaces=team=default,ml");
      checks.check("the policy refuses to remove the label of a bound pod, or to detach it from its owner", this::boundPodKeepsItsQueue);
      checks.checkSince(38, world, "the policy refuses the same through pods/dynamic", () -> expectRefusal(
          patch(client.pods().inNamespace("default").withName("labelled").subresource("dynamic"), label("null")), "cannot be changed"));
      checks.check("the policy refuses another queue for a running Deployment or a PodGroup, and lets it scale", this::ownerKeepsItsQueue);
      checks.check("the policy keeps a queue to its namespaces", this::namespaces);
      checks.check("the held pods of a deleted Deployment are not placed while they await the garbage collector", () -> {
        client.apps().deployments().inNamespace("default").withName("web").delete();
        client.resource(pod("marker", "default", "batch").edit().editSpec().editFirstContainer().withResources(null).endContainer()
            .endSpec().build()).create();
        awaitHeld("marker", 1, 0, "");
        Checks.expectEquals(2L, pods("web").stream().filter(WorkloadChecks::isBound).count(), "bound pods");
      });
    }
  }

  private void correctedJob() throws InterruptedException {
    client.resource("""
        ---
        {apiVersion: batch/v1, kind: Job, metadata: {name: train, namespace: default, labels: {%s: btach}},
         spec: {parallelism: 3, template: %s}}
        """.formatted(LABEL, TEMPLATE.formatted("train", "Never"))).create();
    awaitHeld("train", 0, 3, "btach");
    Checks.expectEquals("", patch(client.batch().v1().jobs().inNamespace("default").withName("train"), label("'batch'")), "the refusal");
    awaitHeld("train", 1, 2, "queue batch over its CPU limit");
  }

  private void unreadableOwner(BerthProcess scheduler) throws IOException, InterruptedException {
    for (String name : List.of("custom-1", "custom-2")) {
      client.resource(pod(name, "default", "team").edit().editMetadata().addToLabels("app", "custom").addNewOwnerReference()
          .withApiVersion("example.com/v1").withKind("Trainer").withName(name).withUid(name).endOwnerReference().endMetadata().build())
          .create();
    }
    awaitHeld("custom", 0, 2, "queue team over its CPU limit");
    Checks.expectEquals(1L, scheduler.said().lines().filter(line -> line.contains("trainers.example.com")).count(), scheduler.said());
  }

  private void boundPodKeepsItsQueue() throws InterruptedException {
    var labelled = client.resource(pod("labelled", "default", "batch").edit().editSpec().withNodeName("n1").endSpec().build());
    labelled.create();
    Checks.await(TIMEOUT, "the policy to be loaded", () -> !patch(labelled.dryRun(), label("null")).isEmpty());
    expectRefusal(patch(labelled, label("null")), "cannot be changed");
    expectRefusal(patch(labelled, "{'metadata': {'annotations': {'pod-group-name': 'none'}}}"), "PodGroup");
    expectRefusal(patch(client.resource(bound("web")), "{'metadata': {'ownerReferences': null}}"), "owner");
    Checks.expectEquals("", patch(labelled, "{'metadata': {'labels': {'other': 'x'}, 'annotations': {'a': 'b'}}}"), "another label");
    Checks.expectEquals("", patch(client.pods().inNamespace("default").withName("custom-1"), label("'batch'")), "a pending pod");
  }

  private void ownerKeepsItsQueue() throws InterruptedException {
    var web = client.apps().deployments().inNamespace("default").withName("web");
    client.resource(bound("web")).editStatus(pod -> pod.edit().editStatus().withPhase("Running")
        .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build());
    Checks.await(TIMEOUT, "a ready replica", () -> web.get().getStatus().getReadyReplicas() != null);
    expectRefusal(patch(web, label("'batch'")), "cannot be changed");
    expectRefusal(patch(client.resources(KaiPodGroup.class).inNamespace("default").withName("job"), "{'spec': {'queue': 'batch'}}"),
        "the queue of a PodGroup");
    Checks.expectEquals("", patch(web, "{'spec': {'replicas': 6}}"), "the refusal");
    awaitHeld("web", 2, 4, "queue team over its CPU limit");
  }

  private void namespaces() throws InterruptedException {
    world.namespace("guests");
    Checks.await(TIMEOUT, "the refusal", () -> refusal(() -> client.resource(pod("guest", "guests", "team")).dryRun().create())
        .contains("queue team cannot be used in namespace guests"));
    expectRefusal(refusal(() -> client.resource(KaiPodGroup.of("guests", "group", "team")).create()), "cannot be used");
    Checks.expectEquals("", refusal(() -> client.resource(pod("guest", "guests", "batch")).create()), "another queue");
    expectRefusal(patch(client.pods().inNamespace("guests").withName("guest"), label("'team'")), "cannot be used");
    Checks.expectEquals("", refusal(() -> client.resource(pod("member", "default", "team")).create()), "a listed namespace");
    Checks.expectEquals("", refusal(() -> client.resource(
        "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: guests}}").create()), "an object without labels");
  }

  private static Pod pod(String name, String namespace, String queue) {
    return new PodBuilder().withNewMetadata().withNamespace(namespace).withName(name).addToLabels(Map.of("app", name, LABEL, queue))
        .endMetadata().withNewSpec().withSchedulerName("kai-scheduler").addNewContainer().withName("c").withImage("web")
        .withNewResources().addToRequests("cpu", new Quantity("1")).endResources().endContainer().endSpec().build();
  }

  private List<Pod> pods(String app) {
    return client.pods().inNamespace("default").withLabel("app", app).list().getItems();
  }

  private Pod bound(String app) {
    return pods(app).stream().filter(WorkloadChecks::isBound).findFirst().orElseThrow();
  }

  private static boolean isBound(Pod pod) {
    return pod.getSpec().getNodeName() != null;
  }

  private void awaitHeld(String app, int bound, int held, String reason) throws InterruptedException {
    Checks.await(TIMEOUT, bound + " bound and " + held + " held pods of " + app, () -> {
      List<Pod> pods = pods(app);
      return pods.stream().filter(WorkloadChecks::isBound).count() == bound
          && pods.stream().filter(pod -> !isBound(pod) && pod.getStatus().getConditions().toString().contains(reason)).count() == held;
    });
  }

  private static String label(String value) {
    return "{'metadata': {'labels': {'" + LABEL + "': " + value + "}}}";
  }

  private static String patch(EditReplacePatchable<?> object, String json) {
    return refusal(() -> object.patch(PatchContext.of(PatchType.JSON_MERGE), json.replace('\'', '"')));
  }

  /** Returns the server's reason for refusing a request, or the empty string if it passes. */
  private static String refusal(Runnable request) {
    try {
      request.run();
      return "";
    } catch (KubernetesClientException refused) {
      return refused.getCode() + " " + refused.getMessage();
    }
  }

  private static void expectRefusal(String answer, String text) {
    Checks.expect(answer.startsWith("403") && answer.contains(text), "expected 403 " + text + ", was \"" + answer + "\"");
  }
}
