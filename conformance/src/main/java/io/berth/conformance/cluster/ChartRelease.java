package io.berth.conformance.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A release of the chart: runs Helm, and does the work of the Deployment controller, the kubelets and the Service proxy. */
final class ChartRelease implements AutoCloseable {
  static final String NAMESPACE = "berth-system";
  static final String ACCOUNT = "system:serviceaccount:" + NAMESPACE + ":";

  private final KubernetesClient client;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final List<ChartPod> pods = new ArrayList<>();
  private int started;

  ChartRelease(KubernetesClient client, BerthProcess.Command berth, Path kubeconfig) {
    this.client = client;
    this.berth = berth;
    this.kubeconfig = kubeconfig;
  }

  /** Runs a command of Helm on the release, and returns its output. */
  String helm(String verb, String... options) throws IOException, InterruptedException {
    return helm(true, verb, options);
  }

  /** Returns the output of a call that must fail. */
  String refusedHelm(String verb, String... options) throws IOException, InterruptedException {
    return helm(false, verb, options);
  }

  private String helm(boolean mustSucceed, String verb, String... options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("helm", verb, "berth", "--namespace", NAMESPACE, "--kubeconfig", kubeconfig.toString()));
    command.addAll(List.of(options));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("HELM_CACHE_HOME", berth.folder().resolve("helm").toString());
    Process helm = builder.start();
    String output = new String(helm.getInputStream().readAllBytes(), UTF_8);
    Checks.expect((helm.waitFor() == 0) == mustSucceed, "helm " + verb + (mustSucceed ? " failed: " : " succeeded: ") + output);
    return output;
  }

  /** Starts the missing replicas, and stops the outdated ones once the new ones are ready. */
  void roll() throws IOException, InterruptedException {
    List<ChartPod> outdated = new ArrayList<>(pods);
    for (Deployment deployment : client.apps().deployments().inNamespace(NAMESPACE).list().getItems()) {
      PodTemplateSpec template = deployment.getSpec().getTemplate();
      // Pod Security, and the admission of the priority class, judge pods only.
      client.pods().inNamespace(NAMESPACE).resource(new PodBuilder().withMetadata(template.getMetadata()).withSpec(template.getSpec())
          .editMetadata().withName("trial").endMetadata().build()).dryRun().create();
      outdated.removeIf(pod -> pod.template().equals(template));
      for (long i = pods.stream().filter(pod -> pod.template().equals(template)).count(); i < deployment.getSpec().getReplicas(); i++) {
        pods.add(start(deployment));
      }
    }
    pods.removeAll(outdated);
    for (ChartPod pod : pods) {
      pod.awaitReady();
    }
    for (ChartPod pod : outdated) {
      pod.terminate();
    }
  }

  /** Starts a replica that the caller closes. */
  ChartPod start(Deployment deployment) throws IOException {
    // The process ID keeps the addresses of concurrent runs apart.
    return new ChartPod(client, deployment, berth, "127." + (1 + ProcessHandle.current().pid() % 250) + ".0." + ++started);
  }

  /** Replaces all replicas of the scheduler by one of the same revision, as its ReplicaSet does when a rollout is stuck. */
  void restartSchedulers() throws IOException, InterruptedException {
    Deployment revision = pods("scheduler").get(0).deployment();
    stop("scheduler");
    ChartPod pod = start(revision);
    pods.add(pod);
    pod.awaitReady();
  }

  List<ChartPod> pods(String component) {
    return pods.stream().filter(pod -> pod.deploymentName().equals("berth-" + component)).toList();
  }

  /** Sends the API server's calls of the webhook's Service to a replica. Endpoints may not have loopback addresses, but an alias may. */
  void route(ChartPod webhook) {
    client.services().inNamespace(NAMESPACE).withName("berth-webhook").patch(PatchContext.of(PatchType.JSON_MERGE),
        "{\"spec\": {\"type\": \"ExternalName\", \"externalName\": \"" + webhook.address() + "\"}}");
  }

  /** Fails unless the webhook's Service leads to a replica. Its cluster IP is not an address of this machine. */
  void requireRoute() {
    Checks.expectEquals("ExternalName", client.services().inNamespace(NAMESPACE).withName("berth-webhook").require().getSpec().getType(),
        "the type of the webhook's Service");
  }

  /** Returns the path at which the API server calls the webhook. */
  String webhookPath() {
    return client.admissionRegistration().v1().validatingWebhookConfigurations().withName("berth-webhook").require().getWebhooks().get(0)
        .getClientConfig().getService().getPath();
  }

  /** Runs a command of Helm, and fails unless there are Queues and it leaves each as it is. */
  void helmKeepingQueues(String verb, String... options) throws IOException, InterruptedException {
    List<String> before = queues();
    Checks.expect(!before.isEmpty(), "there is no Queue to keep");
    helm(verb, options);
    Checks.expectEquals(before, queues(), "the Queues after helm " + verb);
  }

  private List<String> queues() {
    return client.resources(KaiQueue.class).list().getItems().stream()
        .map(queue -> queue.getMetadata().getUid() + client.getKubernetesSerialization().asJson(queue.getSpec())).toList();
  }

  /** Fails unless the audit log has requests of these service accounts, and no denial. */
  void expectNothingDenied(String... accounts) throws IOException {
    List<JsonNode> requests = Files.readAllLines(berth.folder().resolve("audit.log")).stream().map(JsonMapper.shared()::readTree).toList();
    for (String account : accounts) {
      Checks.expect(requests.stream().anyMatch(request -> request.at("/user/username").asString().equals(ACCOUNT + account)),
          "the audit log has no request of " + account);
    }
    Checks.expectEquals(List.of(), requests.stream().filter(request -> request.at("/responseStatus/code").asInt(0) == 403)
        .map(request -> request.at("/responseStatus/message").asString("")).distinct().toList(), "denials");
  }

  void stop(String component) throws InterruptedException {
    for (ChartPod pod : pods(component)) {
      pods.remove(pod);
      pod.terminate();
    }
  }

  @Override
  public void close() {
    pods.forEach(ChartPod::close);
  }
}
