package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expectEquals;
import static io.berth.conformance.cluster.GangPool.GPU;
import static java.util.Collections.nCopies;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The command behind {@code conformance/cluster --operators}: jobs of Volcano's controllers and of Kubeflow's training operator. The
 * scheduler is installed from the chart, and has only the rights that the chart grants for its configuration.
 */
public final class OperatorChecks {
  private static final String TEMPLATE = """
      {metadata: {labels: {app: JOB}}, spec: {schedulerName: volcano, nodeSelector: {pool: POOL}, restartPolicy: Never,
        containers: [{name: pytorch, image: registry.example/pause, resources: {limits: {nvidia.com/gpu: 1}}}]}}""";
  private static final String VOLCANO_JOB = """
      {apiVersion: batch.volcano.sh/v1alpha1, kind: Job, metadata: {name: JOB}, spec: {schedulerName: volcano, queue: default, minAvailable: 3,
        tasks: [{name: master, replicas: 1, template: %1$s}, {name: worker, replicas: 2, template: %1$s}]}}""".formatted(TEMPLATE);

  private final World world;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final ChartRelease release;

  private OperatorChecks(World world, BerthProcess.Command berth, Path kubeconfig, ChartRelease release) {
    this.world = world;
    this.berth = berth;
    this.kubeconfig = kubeconfig;
    this.release = release;
  }

  /**
   * Runs the checks with the arguments of {@link Main}, the chart in {@code $CHART} and the files of the operators' definitions in
   * {@code $OPERATOR_CRDS}, one a line. Ends the process: with 0 if all passed.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    var kubeconfig = Path.of(args[0]);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    try (var world = new World(kubeconfig, List.of()); var release = new ChartRelease(world.client(), berth, kubeconfig)) {
      new OperatorChecks(world, berth, kubeconfig, release).run(checks);
    } catch (RuntimeException e) {
      checks.fail("the set-up", e.toString());
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    world.namespace(ChartRelease.NAMESPACE);
    deploy("install", false);
    checks.check("without the CRDs, only a pod that names a PodGroup waits, and each format warns once", this::runsWithoutDefinitions);

    for (String file : requireNonNull(System.getenv("OPERATOR_CRDS")).lines().toList()) {
      world.client().resourceList(Files.readString(Path.of(file))).create();
    }
    Checks.await(Duration.ofSeconds(60), "the operators' kinds", () -> Stream.of("scheduling.volcano.sh/v1beta1/queues",
        "batch.volcano.sh/v1alpha1/jobs", "kubeflow.org/v1/pytorchjobs").allMatch(path -> world.client().raw("/apis/" + path) != null));
    post("/apis/scheduling.volcano.sh/v1beta1/queues",
        "{apiVersion: scheduling.volcano.sh/v1beta1, kind: Queue, metadata: {name: default}, spec: {}}");
    checks.check("the manual names each field of the PodGroups of Volcano and scheduler-plugins", this::expectFieldsInManual);

    berth.startOperator(kubeconfig, "volcano-controllers");
    GangPool volcano = poolWithTwoJobs("volcano-job", "batch.volcano.sh/v1alpha1", "jobs", VOLCANO_JOB);
    checks.check("without writePhase, the PodGroup of a Volcano Job gets a warning", () -> {
      volcano.await("the warning", () -> events(volcano, "PhaseNotWritten").size() == 2);
      expectEquals(List.of(), volcano.pods(pod -> true), "pods");
    });
    deploy("upgrade", true);
    checks.check("two Volcano Jobs of three GPUs on four run one after the other", () -> runsInTurn(volcano));

    for (String scheduler : List.of("volcano", "berth")) {
      Process operator = berth.startOperator(kubeconfig, "training-operator", "--gang-scheduler-name=" + scheduler);
      GangPool pool = poolWithTwoJobs("pytorch-" + scheduler, "kubeflow.org/v1", "pytorchjobs",
          """
              {apiVersion: kubeflow.org/v1, kind: PyTorchJob, metadata: {name: JOB},
                spec: {pytorchReplicaSpecs: {Master: {replicas: 1, template: %1$s}, Worker: {replicas: 2, template: %1$s}}}}"""
              .formatted(TEMPLATE.replace("schedulerName: volcano, ", "")));
      checks.check("two PyTorchJobs with the gang scheduler " + scheduler + " run one after the other", () -> runsInTurn(pool));
      for (String job : List.of("a", "b")) {
        world.client().genericKubernetesResources("kubeflow.org/v1", "PyTorchJob").inNamespace(pool.name()).withName(job).delete();
      }
      operator.destroyForcibly().waitFor();
    }
    checks.check("no error is logged, and no request was denied", () -> {
      expectEquals(List.of(), log().filter(line -> line.contains("ERROR")).toList(), "errors");
      release.expectNothingDenied("berth-scheduler");
    });
  }

  private void deploy(String verb, boolean writePhase) throws IOException, InterruptedException {
    Path values = Files.writeString(berth.folder().resolve(verb + ".yaml"), """
        scheduler: {replicas: 1}
        webhook: {enabled: false}
        config:
          leaderElection: %s
          profiles:
          - schedulerName: volcano
            plugins: {multiPoint: {enabled: [{name: VolcanoPodGroups}]}}
            pluginConfig: [{name: VolcanoPodGroups, args: {writePhase: %s}}]
          - {schedulerName: berth, plugins: {multiPoint: {enabled: [{name: SchedulerPluginsPodGroups}]}}}
        """.formatted(ControlledCluster.PATIENT_ELECTION, writePhase));
    release.stop("scheduler");
    release.helm(verb, System.getenv().getOrDefault("CHART", "charts/berth"), "--values", values.toString());
    release.roll();
  }

  private Stream<String> log() throws IOException {
    return release.pods("scheduler").get(0).log().lines();
  }

  private void post(String path, String yaml) {
    KubernetesSerialization json = world.client().getKubernetesSerialization();
    world.client().raw(path, "POST", json.asJson(json.unmarshal("---\n" + yaml, Map.class)));
  }

  private void runsWithoutDefinitions() throws IOException, InterruptedException {
    GangPool pool = GangPool.create(world, "no-definitions");
    new NodePool(world, pool.name()).addNode(pool.name(), "8");
    for (String app : List.of("member", "single")) {
      world.create(World.pod(pool.name(), app, "volcano", "1").edit().editMetadata()
          .addToAnnotations(app.equals("member") ? Map.of("scheduling.k8s.io/group-name", "g") : Map.of()).endMetadata().build());
    }
    pool.await("the single pod", () -> pool.bound().equals(List.of("single")));
    pool.await("the member's reason", () -> pool.reports("member", 1, "install the CustomResourceDefinition"));
    expectEquals(2L, log().filter(line -> line.contains("WARN") && line.contains("podgroups")).count(), "warnings");
  }

  private void expectFieldsInManual() throws IOException {
    String manual = Files.readString(Path.of(requireNonNull(System.getenv("MANUAL")), "reference", "gangs.md"));
    for (String group : List.of("scheduling.volcano.sh", "scheduling.x-k8s.io")) {
      Set<String> fields =
          world.client().apiextensions().v1().customResourceDefinitions().withName("podgroups." + group).require().getSpec()
              .getVersions().get(0).getSchema().getOpenAPIV3Schema().getProperties().getOrDefault("spec", new JSONSchemaProps())
              .getProperties().keySet();
      Checks.expect(fields.contains("minMember"), "the definition of " + group + " has no fields");
      expectEquals(List.of(), fields.stream().filter(field -> !manual.contains("`" + field + "`")).toList(),
          "fields that the manual lacks");
    }
  }

  /** Creates four nodes of one GPU, and the jobs {@code a} and {@code b}. */
  private GangPool poolWithTwoJobs(String name, String apiVersion, String resource, String job) throws InterruptedException {
    GangPool pool = GangPool.create(world, name);
    pool.addNodesWithPlainGpu(4);
    for (String each : List.of("a", "b")) {
      post("/apis/" + apiVersion + "/namespaces/" + name + "/" + resource, job.replace("JOB", each).replace("POOL", name));
    }
    return pool;
  }

  private void runsInTurn(GangPool pool) throws InterruptedException {
    pool.await("three bound pods", () -> pool.bound().size() >= 3);
    String first = pool.bound().get(0);
    String second = first.equals("a") ? "b" : "a";
    pool.await("the reason of the waiting gang", () -> pool.reports(second, 3, "Insufficient " + GPU));
    pool.await("the event of its PodGroup",
        () -> events(pool, "GangWaiting").stream().anyMatch(note -> note.contains("Insufficient " + GPU)));
    expectEquals(nCopies(3, first), pool.bound(), "bound pods");

    for (Pod pod : pool.pods(first)) { // as the kubelet would
      world.client().pods().inNamespace(pool.name()).withName(pod.getMetadata().getName()).subresource("status")
          .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": {\"phase\": \"Succeeded\"}}");
    }
    pool.await("the second gang", () -> pool.bound().stream().filter(second::equals).count() == 3);
  }

  /** Returns the notes of the events of PodGroups with this reason. */
  private List<String> events(GangPool pool, String reason) {
    return world.client().events().v1().events().inNamespace(pool.name()).list().getItems().stream()
        .filter(event -> reason.equals(event.getReason()) && "PodGroup".equals(event.getRegarding().getKind()))
        .map(event -> event.getNote()).toList();
  }
}
