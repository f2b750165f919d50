package io.berth.conformance.cluster;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Runs the scheduler of docs/guides on the guide's manifests, with the service account and the rights that the guide gives it.
 * Needs a cluster without nodes, and deletes what it creates.
 */
final class PluginChecks {
  private static final Duration SOON = Duration.ofSeconds(90);

  private final KubernetesClient client;
  private final Checks checks;
  private final Path samples;
  private final Path folder;
  private final AtomicBoolean approved = new AtomicBoolean();
  private final List<HasMetadata> created = new ArrayList<>();

  PluginChecks(World world, Checks checks, BerthProcess.Command berth) {
    this.client = world.client();
    this.checks = checks;
    this.samples = berth.script().resolveSibling("examples/custom-scheduler");
    this.folder = berth.folder();
  }

  void run() throws IOException, InterruptedException {
    HttpServer service = approvalService();
    try (BerthProcess process = start(service.getAddress().getPort())) {
      checks.check("plugins: a GPU pod is bound, by a user with tokenFile and tls-server-name", () -> awaitNode("train", "gpu-1"));
      checks.check("plugins: TeamQuota holds a pod, says why, and follows its ConfigMap", this::teamQuota);
      checks.check("plugins: Approval binds a pod once its service agrees", this::approval);
      checks.check("plugins: GpuReserve keeps a pod off a node until the label is removed", this::gpuReserve);
      checks.check("plugins: ready, with a plugin's own metric, and exit status 0", () -> endpoints(process));
    } finally {
      service.stop(0);
      created.forEach(object -> client.resource(object).withGracePeriod(0).delete());
    }
  }

  private HttpServer approvalService() throws IOException {
    HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/default/payroll", exchange -> {
      exchange.sendResponseHeaders(approved.get() ? 200 : 403, -1);
      exchange.close();
    });
    service.start();
    return service;
  }

  private BerthProcess start(int servicePort) throws IOException {
    for (String file : List.of("deploy.yaml", "cluster.yaml", "teams.yaml")) {
      client.resourceList(Files.readString(samples.resolve(file))).items().forEach(this::create);
    }
    String text = Files.readString(samples.resolve("scheduler.yaml")).replace(":8080", ":" + servicePort).replace("30s", "1s");
    Path config = Files.writeString(folder.resolve("plugins.yaml"), text);
    return new BerthProcess.Command(samples.resolve("team-scheduler"), kubeconfig(), folder)
        .launch("plugins.log", "run", "--config", config.toString(), "--port", "0");
  }

  private void create(HasMetadata object) {
    created.add(object instanceof Pod ? client.resource(object).inNamespace("default").create() : client.resource(object).create());
    if (object instanceof Node node) { // A new node is tainted until its kubelet reports.
      client.resource(node).edit(stored -> new NodeBuilder(stored).editSpec().withTaints(List.of()).endSpec().build());
    }
  }

  private Path kubeconfig() throws IOException {
    String token = client.serviceAccounts().inNamespace("kube-system").withName("my-scheduler").tokenRequest().getStatus().getToken();
    Files.writeString(folder.resolve("plugins.token"), token);
    return Files.writeString(folder.resolve("plugins.kubeconfig"), """
        clusters:
        - name: c
          cluster: {server: "%s", certificate-authority: control-plane/certs/apiserver.crt, tls-server-name: kubernetes.default.svc}
        users: [{name: u, user: {tokenFile: plugins.token}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """.formatted(client.getMasterUrl()));
  }

  private void teamQuota() throws InterruptedException {
    awaitNode("web-small", "cpu-1");
    awaitCondition("web-large", "SchedulingHeld", "team web would exceed its quota of 1 CPU");
    client.configMaps().inNamespace("kube-system").withName("team-quota").edit(map -> map.edit().addToData("web", "2").build());
    awaitCondition("web-large", "SchedulingHeld", "quota of 2 CPU");
    client.resource(pod("web-small")).withGracePeriod(0).delete();
    awaitNode("web-large", "cpu-1");
  }

  private void approval() throws InterruptedException {
    awaitCondition("payroll", "Unschedulable", "not approved (HTTP 403)");
    approved.set(true);
    awaitNode("payroll", "cpu-1");
  }

  private void gpuReserve() throws InterruptedException {
    awaitCondition("batch", "Unschedulable", "reserved for GPU pods");
    client.nodes().withName("gpu-1").edit(node -> node.edit().editMetadata().removeFromLabels("pool").endMetadata().build());
    awaitNode("batch", "gpu-1");
  }

  private static void endpoints(BerthProcess process) throws IOException, InterruptedException {
    Checks.expect(process.get("/readyz").startsWith("200"), "not ready: " + process.said());
    Checks.expect(process.get("/metrics").contains("team_quota_rejections_total{team=\"web\"}"), "the counter of TeamQuota is missing");
    Checks.expectEquals(0, process.terminate(), "exit status");
  }

  private void awaitNode(String pod, String node) throws InterruptedException {
    Checks.await(SOON, pod + " on " + node, () -> node.equals(pod(pod).getSpec().getNodeName()));
  }

  private void awaitCondition(String pod, String reason, String message) throws InterruptedException {
    Predicate<PodCondition> expected = condition -> reason.equals(condition.getReason()) && condition.getMessage().contains(message);
    Checks.await(SOON, pod + " to be " + reason + ": " + message, () -> pod(pod).getStatus().getConditions().stream().anyMatch(expected));
  }

  private Pod pod(String name) {
    return client.pods().inNamespace("default").withName(name).require();
  }
}
