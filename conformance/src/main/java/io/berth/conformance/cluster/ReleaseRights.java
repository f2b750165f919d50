package io.berth.conformance.cluster;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Schedulers that were upgraded without their roles, and so have only the rights of {@code conformance/release-rights.yaml}. */
final class ReleaseRights {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String TOPOLOGIES = "topologies.kai.scheduler/v1alpha1";
  private static final String REFUSALS = "rest_client_requests_total{code=\"403\"";
  private static final Pattern MISSING_RIGHT = Pattern.compile("access to (\\S+) is forbidden");
  private static final String SHARED = """
      apiVersion: kai.scheduler/v1alpha1
      kind: Topology
      metadata: {name: nodes}
      spec: {levels: [{nodeLabel: kubernetes.io/hostname}]}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: kai-scheduler-state, namespace: kube-system}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: read-topologies}
      rules: [{apiGroups: [kai.scheduler], resources: [topologies], verbs: [list, watch]}]
      """;

  private final World world;
  private final KubernetesClient client;
  private final BerthProcess.Command berth;

  ReleaseRights(World world, BerthProcess.Command berth) {
    this.world = world;
    this.client = world.client();
    this.berth = berth;
  }

  /** Needs a node and the CRDs, and no other scheduler named kai-scheduler. */
  void run(Checks checks) throws IOException, InterruptedException {
    client.resourceList(Files.readString(berth.script().resolveSibling("conformance/release-rights.yaml"))).create();
    client.resourceList(SHARED).serverSideApply();
    client.resource(KaiQueue.of("open", "")).create();
    checks.check("with the rights of the first release's queues-rbac.yaml, queues schedule, and each missing right is named once",
        () -> play("example", "queues.yaml", "system:kube-scheduler", "release-example"));
    checks.check("so they do with the rights of the first release's chart", () -> play("chart", "queues.yaml", "release-chart"));
    checks.check("so does fair share", () -> play("sharing", "fair-share.yaml", "release-chart"));
  }

  private void play(String namespace, String example, String... roles) throws IOException, InterruptedException {
    world.namespace(namespace);
    client.resourceList("""
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: berth, namespace: %1$s}
        ---
        apiVersion: scheduling.run.ai/v2alpha2
        kind: PodGroup
        metadata: {name: anywhere, namespace: %1$s}
        spec: {queue: open, minMember: 2}
        ---
        apiVersion: scheduling.run.ai/v2alpha2
        kind: PodGroup
        metadata: {name: together, namespace: %1$s}
        spec: {queue: open, minMember: 2, topologyConstraint: {topology: nodes, requiredTopologyLevel: kubernetes.io/hostname}}
        """.formatted(namespace)).create();
    List.of(roles).forEach(role -> grant(namespace, role));
    String token = ChartPod.token(client, namespace, "berth");
    Path kubeconfig = ChartPod.kubeconfig(berth, berth.folder().resolve(namespace + ".kubeconfig"), token);
    String config = berth.script().resolveSibling("examples/config").resolve(example).toString();
    try (BerthProcess scheduler =
        berth.with(kubeconfig).launch(namespace + ".log", "run", "--config", config, "--port", "0", "--leader-elect=false")) {
      scheduler.awaitReady();
      double refusalsAtStart = scheduler.metric(REFUSALS);
      world.create(pod(namespace, "single").edit().editMetadata().addToLabels("kai.scheduler/queue", "open").endMetadata().build());
      createMembers(namespace, "anywhere");
      createMembers(namespace, "together");
      for (String pod : List.of("single", "anywhere-0", "anywhere-1")) {
        awaitCondition(namespace, pod, "status=True");
      }
      awaitCondition(namespace, "together-0", TOPOLOGIES + ", and grant list and watch");

      awaitFurtherRefusal(scheduler, refusalsAtStart);
      List<String> named = MISSING_RIGHT.matcher(scheduler.said()).results().map(result -> result.group(1)).toList();
      Checks.expect(named.contains(TOPOLOGIES), "the log does not name the right to read Topologies: " + scheduler.said());
      Checks.expectEquals(named.stream().distinct().toList(), named, "the kinds in the log's warnings");

      grant(namespace, "read-topologies");
      awaitCondition(namespace, "together-0", "status=True");
      awaitCondition(namespace, "together-1", "status=True");
    }
  }

  private void grant(String namespace, String role) {
    client.resource("""
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata: {name: "%1$s:%2$s"}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "%2$s"}
        subjects: [{kind: ServiceAccount, name: berth, namespace: %1$s}]
        """.formatted(namespace, role)).create();
  }

  private static Pod pod(String namespace, String name) {
    return World.pod(namespace, name, "kai-scheduler", "100m");
  }

  private void createMembers(String namespace, String group) throws InterruptedException {
    for (String name : List.of(group + "-0", group + "-1")) {
      world.create(pod(namespace, name).edit().editMetadata().addToAnnotations(KaiPodGroup.ANNOTATION, group).endMetadata().build());
    }
  }

  private static void awaitFurtherRefusal(BerthProcess scheduler, double earlier) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (scheduler.metric(REFUSALS) <= earlier) {
      Checks.expect(System.nanoTime() < deadline, "the scheduler does not ask again for what it was refused");
      Checks.pause();
    }
  }

  private void awaitCondition(String namespace, String name, String text) throws InterruptedException {
    Checks.await(TIMEOUT, "\"" + text + "\" in the condition of pod " + name,
        () -> client.resource(pod(namespace, name)).get().getStatus().getConditions().toString().contains(text));
  }
}
