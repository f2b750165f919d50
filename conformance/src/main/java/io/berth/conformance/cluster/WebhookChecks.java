package io.berth.conformance.cluster;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.resize.kai.KaiConfig;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The command behind {@code conformance/webhook}. There is no kubelet: the checks write the status of pods themselves. */
public final class WebhookChecks {
  private static final String DRY_RUN = "?dryRun=All";
  private static final String KAI = "kai-scheduler";

  private final World world;
  private final KubernetesClient client;
  private final HttpClient http;
  private final WebhookInstallation webhook;

  private WebhookChecks(World world, WebhookInstallation webhook) {
    this.world = world;
    this.client = world.client();
    this.http = client.getHttpClient().newBuilder().tag(new RequestConfigBuilder().withRequestRetryBackoffLimit(0).build()).build();
    this.webhook = webhook;
  }

  /** Runs the checks with the arguments of {@link Main}, and ends the process: with 0 if all passed, else with 1. */
  public static void main(String[] args) throws InterruptedException {
    var checks = new Checks(System.out);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    try (var world = new World(Path.of(args[0]), List.of(args).subList(4, args.length));
        var webhook = new WebhookInstallation(world.client(), berth)) {
      new WebhookChecks(world, webhook).run(checks, berth);
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void run(Checks checks, BerthProcess.Command berth) throws InterruptedException {
    checks.check("the generated manifests pass strict validation, and their CRDs take queues and PodGroups", this::install);
    checks.check("the webhook is ready with the generated RBAC, on a cluster without KAI", () -> {
      webhook.newCertificate("rsa", "rsa_keygen_bits:2048");
      webhook.start();
      Checks.expectEquals("200 ok", webhook.process().get("/readyz"), "/readyz");
      Checks.expect(!webhook.log().contains("warning"), webhook.log());
    });
    if (checks.failed() == 0) {
      checkDecisions(checks);
      checkOperation(checks, berth);
    }
  }

  private void checkDecisions(Checks checks) throws InterruptedException {
    checks.check("a resize past an ancestor's limit is refused and not stored", () -> {
      awaitAnswer("a", 6, "403", "resize refused");
      expectAnswer("a", 6, "403", "default/a (PodGroup job): CPU of queue parent: Allocated 4000m + delta 4000m = 8000m");
      Checks.expectEquals(2L, storedCpu("a"), "the stored request");
    });
    checks.check("an inherited Infeasible condition counts for the old pod only", () -> {
      expectAnswer("a", 4, "200", "");
      client.pods().inNamespace("default").withName("a").editStatus(pod -> pod.edit().editStatus().addNewCondition()
          .withType("PodResizePending").withStatus("True").withReason("Infeasible").endCondition().endStatus().build());
      awaitAnswer("a", 8, "403", "Allocated 4000m + delta 6000m");
    });
    checks.check("a resize that fits is stored and takes the room", () -> {
      expectAnswer("b", 5, "200", "");
      awaitAnswer("a", 3, "403", "Allocated 7000m");
    });
    checks.check("a pod of any scheduler is checked if it has a queue", this::checksEveryScheduler);
    checks.check("a move between containers passes in a full queue, and a second resize cannot keep its excess", this::refusesSecondResize);
    checks.checkSince(38, world, "a resize and a new container through pods/dynamic are checked", this::checksDynamic);
    checks.check("a pod without a queue passes, and a webhook for all schedulers gives no warning",
        () -> Checks.expectEquals("200 []", resize("loose", 9, "").join(), "the answer"));
    checks.check("after an API server restart, a lowered limit is reported and a downsize passes", () -> {
      world.restartApiServer();
      client.resource(KaiQueue.of("parent", "").withLimit("cpu", 6000)).update();
      webhook.awaitLog("7000m exceeds limit 6000m");
      expectAnswer("b", 2, "200", "already over");
    });
    checks.check("kai-config applies once its kind is installed, and until it is deleted", this::followsKaiConfig);
  }

  private void checkOperation(Checks checks, BerthProcess.Command berth) throws InterruptedException {
    checks.check("a rotated certificate is served without a restart", () -> {
      webhook.newCertificate("ec", "ec_paramgen_curve:prime256v1");
      webhook.awaitLog("reloaded the certificate");
      webhook.register("--scheduler-name=unused"); // shows when the API server has dropped the old authority
      awaitAnswer("b", 9, "200", "");
      webhook.register();
      awaitAnswer("b", 9, "403", "resize refused");
    });
    checks.check("SIGTERM ends the webhook with status 0, and the policy Ignore then lets resizes pass", () -> {
      Checks.expectEquals(0, webhook.process().terminate(), "the exit status");
      awaitAnswer("b", 9, "200", "");
    });
    checks.check("with the policy Fail, an outage blocks own resizes, while other pods are created and resized", () -> {
      webhook.register("--failure-policy=Fail", "--scheduler-name=" + KAI);
      awaitAnswer("b", 9, "500", "failed calling webhook");
      createRunning("foreign", "default-scheduler", "");
      expectAnswer("foreign", 9, "200", "");
    });
    checks.check("the webhook warns of a scheduler with another rule", () -> warnsOfAnotherRule(berth));
    checks.check("by default, one of eight concurrent resizes takes the last room, and dry runs take none", this::ledgerAdmitsOne);
    try {
      create(KaiConfig.KIND, KaiConfig.of(new KaiConfig.InPlacePodResize(null, null)));
      new WorkloadChecks(world, webhook, (pod, cpu) -> resize(pod, cpu, DRY_RUN).join()).run(checks, berth);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void install() throws InterruptedException {
    webhook.apply("--crds");
    // The Service has no endpoints here; later steps register the process by its URL.
    client.admissionRegistration().v1().validatingWebhookConfigurations().withName("berth-webhook").delete();
    client.resource(Fixtures.node("n1").cpu("64").memory("64Gi").label("kubernetes.io/os", "linux").obj()).create();
    create(KaiQueue.KIND, KaiQueue.of("parent", "").withLimit("cpu", 7000));
    create(KaiQueue.KIND, KaiQueue.of("leaf", "parent"));
    create(KaiPodGroup.KIND, KaiPodGroup.of("default", "job", "leaf"));
    createRunning("a", KAI, "job");
    createRunning("b", KAI, "job");
    createRunning("loose", KAI, "");
  }

  private void checksEveryScheduler() throws InterruptedException {
    create(KaiQueue.KIND, KaiQueue.of("small", "").withLimit("cpu", 3000));
    create(KaiPodGroup.KIND, KaiPodGroup.of("default", "small", "small"));
    createRunning("any", "default-scheduler", "small");
    awaitAnswer("any", 4, "403", "CPU of queue small");
  }

  private void refusesSecondResize() throws InterruptedException {
    create(KaiQueue.KIND, KaiQueue.of("full", "").withLimit("cpu", 4000));
    create(KaiPodGroup.KIND, KaiPodGroup.of("default", "full", "full"));
    createRunning("duo", KAI, "full", "c", "d");
    awaitAnswer("duo", 3, "403", "Allocated 4000m");

    expectAnswer(patch("duo/resize", container("c", 1) + "," + container("d", 3)).join(), "200", "");
    expectAnswer("duo", 2, "403", "Allocated 4000m + delta 1000m");
  }

  private void checksDynamic() {
    client.nodes().withName("n1").subresource("status")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": {\"declaredFeatures\": [\"DynamicContainers\"]}}");
    expectAnswer(patch("any/dynamic", container("c", 4)).join(), "403", "CPU of queue small");
    expectAnswer(patch("any/dynamic", container("added", 2)).join(), "403", "CPU of queue small");
    expectAnswer(patch("any/dynamic", container("added", 1)).join(), "200", "");
  }

  private void followsKaiConfig() throws InterruptedException {
    client.resource("""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: configs.kai.scheduler}
        spec:
          group: kai.scheduler
          scope: Cluster
          names: {kind: Config, plural: configs}
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        """).create();
    KaiConfig strict = KaiConfig.of(new KaiConfig.InPlacePodResize(null, true));
    create(KaiConfig.KIND, strict);
    awaitAnswer("b", 3, "403", "blockUpsizeOnBoundedQueues");
    client.resource(strict).delete();
    awaitAnswer("b", 3, "200", "");
  }

  private void warnsOfAnotherRule(BerthProcess.Command berth) throws IOException, InterruptedException {
    try (BerthProcess scheduler = berth.start(KAI, "scheduler.log")) {
      while (scheduler.isAlive() && !scheduler.said().contains("/metrics")) {
        Checks.pause();
      }
      webhook.start(scheduler.said().replaceFirst("(?s).*(http://\\S+/metrics).*", "--scheduler-metrics=$1"));
      webhook.awaitLog("by the rule upstream, and this webhook by perContainer");
    }
  }

  private void ledgerAdmitsOne() throws InterruptedException {
    create(KaiQueue.KIND, KaiQueue.of("tight", "").withLimit("cpu", 17_000));
    create(KaiPodGroup.KIND, KaiPodGroup.of("default", "racers", "tight"));
    List<String> pods = IntStream.range(0, 8).mapToObj(i -> "racer-" + i).toList();
    pods.forEach(pod -> createRunning(pod, KAI, "racers"));
    awaitAnswer(pods.get(0), 9, "403", "Allocated 16000m");
    pods.forEach(pod -> Checks.expectEquals("200 []", resize(pod, 3, DRY_RUN).join(), "the dry run of " + pod));

    List<CompletableFuture<String>> answers = pods.stream().map(pod -> resize(pod, 3, "")).toList();

    Checks.expectEquals(7L, answers.stream().filter(answer -> answer.join().startsWith("403")).count(), "refusals");
    Checks.expectEquals(17L, pods.stream().mapToLong(this::storedCpu).sum(), "the stored requests");
  }

  /** Creates an object as soon as its new kind is served. */
  private <T extends HasMetadata> void create(ResourceKind<T> kind, T object) throws InterruptedException {
    String path = "/apis/" + kind.apiVersion() + "/" + kind.plural();
    Checks.await(WebhookInstallation.TIMEOUT, path, () -> client.raw(path) != null);
    client.resource(object).create();
  }

  private void createRunning(String name, String scheduler, String group) {
    createRunning(name, scheduler, group, "c");
  }

  private void createRunning(String name, String scheduler, String group, String... containers) {
    Map<String, Quantity> requests = Map.of("cpu", new Quantity("2"));
    Pod pod = client.resource(new PodBuilder()
        .withNewMetadata().withNamespace("default").withName(name).addToAnnotations(KaiPodGroup.ANNOTATION, group).endMetadata()
        .withNewSpec().withSchedulerName(scheduler).withNodeName("n1")
        .withContainers(Stream.of(containers).map(container -> new ContainerBuilder().withName(container).withImage("web")
            .withNewResources().withRequests(requests).endResources().build()).toList())
        .endSpec().build()).create();
    client.resource(pod.edit().editStatus().withPhase("Running")
        .addNewCondition().withType("Initialized").withStatus("True").endCondition()
        .withContainerStatuses(Stream.of(containers).map(container -> new ContainerStatusBuilder().withName(container)
            .withAllocatedResources(requests).withNewResources().withRequests(requests).endResources().build()).toList())
        .endStatus().build()).updateStatus();
  }

  private long storedCpu(String pod) {
    Container container = client.pods().inNamespace("default").withName(pod).get().getSpec().getContainers().get(0);
    return Resources.of(container.getResources().getRequests()).get(ResourceName.CPU) / 1000;
  }

  private void expectAnswer(String pod, int cpu, String status, String text) {
    expectAnswer(resize(pod, cpu, "").join(), status, text);
  }

  private static void expectAnswer(String answer, String status, String text) {
    Checks.expect(answer.startsWith(status) && answer.contains(text), "expected " + status + " " + text + ", was " + answer);
  }

  /** Repeats a dry run until API server and webhook have seen the previous changes. */
  private void awaitAnswer(String pod, int cpu, String status, String text) throws InterruptedException {
    Checks.await(WebhookInstallation.TIMEOUT, status + " " + text + "; first answer: " + resize(pod, cpu, DRY_RUN).join(), () -> {
      String answer = resize(pod, cpu, DRY_RUN).join();
      return answer.startsWith(status) && answer.contains(text);
    });
  }

  private CompletableFuture<String> resize(String pod, int cpu, String query) {
    return patch(pod + "/resize" + query, container("c", cpu));
  }

  private static String container(String name, int cpu) {
    return "{\"name\":\"" + name + "\",\"image\":\"web\",\"resources\":{\"requests\":{\"cpu\":\"" + cpu + "\"}}}";
  }

  /** Returns the HTTP status, and the warnings of a success or the body of a failure. */
  private CompletableFuture<String> patch(String subresource, String containers) {
    HttpRequest request = http.newHttpRequestBuilder()
        .uri(client.getMasterUrl() + "api/v1/namespaces/default/pods/" + subresource)
        .patch("application/strategic-merge-patch+json", "{\"spec\":{\"containers\":[" + containers + "]}}")
        .build();
    return http.sendAsync(request, String.class)
        .thenApply(response -> response.code() + " " + (response.isSuccessful() ? response.headers("Warning") : response.body()));
  }
}
