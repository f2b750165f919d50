package io.berth.conformance.cluster;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The command behind {@code conformance/queues}. */
public final class QueueChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final KubernetesClient client;

  private QueueChecks(KubernetesClient client) {
    this.client = client;
  }

  /** Runs the checks with the arguments of {@link Main}, and ends the process: with 0 if all passed, else with 1. */
  public static void main(String[] args) throws InterruptedException, IOException {
    var checks = new Checks(System.out);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    Path examples = berth.script().resolveSibling("examples/config");
    YamlFile withStatus = YamlFile.read(examples.resolve("queues.yaml"));
    withStatus.argsOf("QueueCapacity").put("writeQueueStatus", true);
    Path config = withStatus.writeTo(berth.folder().resolve("queues.yaml"));
    try (var world = new World(Path.of(args[0]), List.of(args).subList(4, args.length));
        var definitions = new WebhookInstallation(world.client(), berth)) {
      definitions.apply("--crds");
      world.client().resourceList(Files.readString(examples.resolve("queues-rbac.yaml"))).create();
      world.node("n1", "8");
      var queues = new QueueChecks(world.client());
      queues.createObjects();
      try (BerthProcess scheduler = berth.runAlone("berth.log", "--config", config.toString())) {
        queues.run(checks, scheduler);
      }
      new ReleaseRights(world, berth).run(checks);
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void createObjects() throws InterruptedException {
    for (ResourceKind<?> kind : List.of(KaiQueue.KIND, KaiPodGroup.KIND)) {
      Checks.await(TIMEOUT, kind.toString(), () -> client.raw("/apis/" + kind.apiVersion() + "/" + kind.plural()) != null);
    }
    List.of(KaiQueue.of("top", "").withLimit("cpu", 500), KaiQueue.of("leaf", "top"), KaiQueue.of("orphan", "missing"),
        KaiPodGroup.of("default", "job", "leaf"), pod("a")).forEach(object -> client.resource(object).create());
  }

  private void run(Checks checks, BerthProcess scheduler) throws InterruptedException {
    checks.check("a pod within the limit is bound", () -> awaitCondition("a", "status=True"));
    checks.check("the next pod is held, and its condition names queue, resource and bound", () -> {
      client.resource(pod("b")).create();
      awaitCondition("b", "queue top over its CPU limit of 500m");
      awaitCondition("b", "SchedulingHeld");
    });
    checks.check("the parent's status and metrics show the usage", () -> {
      Checks.await(TIMEOUT, "the status of queue top",
          () -> String.valueOf(client.resources(KaiQueue.class).withName("top").get().getStatus()).contains("requested={cpu=0.8}"));
      Checks.expect(scheduler.get("/metrics").contains("queue_allocated_cpu_cores{queue_name=\"top\"} 0.4"), "the gauge is missing");
    });
    checks.check("an orphan gets a warning event", () -> Checks.await(TIMEOUT, "the event",
        () -> client.v1().events().inAnyNamespace().list().getItems().stream().anyMatch(event -> "Orphan".equals(event.getReason()))));
    checks.check("the held pod is bound when the first is deleted", () -> {
      client.resource(pod("a")).withGracePeriod(0).delete();
      awaitCondition("b", "status=True");
    });
  }

  private static Pod pod(String name) {
    return new PodBuilder()
        .withNewMetadata().withNamespace("default").withName(name).addToAnnotations(KaiPodGroup.ANNOTATION, "job").endMetadata()
        .withNewSpec().withSchedulerName("kai-scheduler").addNewContainer().withName("c").withImage("web")
        .withNewResources().addToRequests("cpu", new Quantity("400m")).endResources().endContainer().endSpec().build();
  }

  private void awaitCondition(String name, String text) throws InterruptedException {
    Checks.await(TIMEOUT, "\"" + text + "\" in the condition of pod " + name,
        () -> client.resource(pod(name)).get().getStatus().getConditions().toString().contains(text));
  }
}
