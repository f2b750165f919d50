package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expectEquals;
import static java.util.Collections.nCopies;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command behind {@code conformance/cluster --kueue}: Kueue owns the quotas, and Berth places the pods of the Jobs that it admits. The
 * scheduler is installed from the chart, and has only the rights that the chart grants for its configuration.
 */
public final class KueueChecks {
  private static final String API = "kueue.x-k8s.io/v1beta2";
  private static final String PRIORITY = "{apiVersion: %s, kind: WorkloadPriorityClass, metadata: {name: %s}, value: %d}";

  /** What each pod of a Job asks for, and the resource that Kueue charges for it. */
  private enum Demand {
    PLAIN_GPU("nvidia.com/gpu", "", "limits: {nvidia.com/gpu: 1}"),
    CLAIM("claimed-gpu", "{name: gpu, resourceClaimTemplateName: gpu}", "claims: [{name: gpu}]"),
    THREE_CPUS("cpu", "", "requests: {cpu: 3}");

    final String resource;
    final String claims;
    final String ofContainer;

    Demand(String resource, String claims, String ofContainer) {
      this.resource = resource;
      this.claims = claims;
      this.ofContainer = ofContainer;
    }
  }

  private final World world;
  private final BerthProcess.Command berth;
  private final ChartRelease release;

  private KueueChecks(World world, BerthProcess.Command berth, ChartRelease release) {
    this.world = world;
    this.berth = berth;
    this.release = release;
  }

  /**
   * Runs the checks with the arguments of {@link Main}, the chart in {@code $CHART} and the folder of Kueue's definitions in
   * {@code $KUEUE_CRDS}. Ends the process: with 0 if all passed.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    var kubeconfig = Path.of(args[0]);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    try (var world = new World(kubeconfig, List.of()); var release = new ChartRelease(world.client(), berth, kubeconfig)) {
      var kueue = new KueueChecks(world, berth, release);
      kueue.setUp(kubeconfig);
      kueue.run(checks);
    } catch (RuntimeException e) {
      checks.fail("the set-up", e.toString());
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void setUp(Path kubeconfig) throws IOException, InterruptedException {
    try (Stream<Path> files = Files.list(Path.of(requireNonNull(System.getenv("KUEUE_CRDS"))))) {
      for (Path file : files.sorted().toList()) {
        world.client().resourceList(Files.readString(file)).create();
      }
    }
    Checks.await(Duration.ofSeconds(60), "Kueue's kinds", () -> String.valueOf(world.client().raw("/apis/" + API)).contains("workloads/"));
    create(PRIORITY.formatted(API, "low", 10));
    create(PRIORITY.formatted(API, "high", 50));
    create("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}");
    berth.startOperator(kubeconfig, "kueue");
    berth.startControllers(kubeconfig, "job,resourceclaim-controller");
    world.namespace(ChartRelease.NAMESPACE);
    deploy("install", "");
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    GangPool plain = poolWithQuota("plain-gpus", Demand.PLAIN_GPU, 3);
    plain.addNodesWithPlainGpu(4);
    checkQuota(checks, plain, Demand.PLAIN_GPU);
    GangPool claims = poolWithQuota("claims", Demand.CLAIM, 3);
    claims.addNodes(4);
    checkQuota(checks, claims, Demand.CLAIM);

    GangPool plans = poolWithQuota("plans", Demand.THREE_CPUS, 6);
    checks.check("with the default of movable, no plan moves the pod of an admitted Job", () -> movesNothing(plans));
    checks.check("no error is logged, and no request was denied", this::expectHealthy);
    deploy("upgrade", "movable: [jobs]");
    checks.check("with movable: [jobs], a plan moves it, which costs the Job a retry but not its quota", () -> movesOnePod(plans));
    checks.check("with movable: [jobs], no error is logged, and no request was denied", this::expectHealthy);
  }

  /** The pool has four GPUs and a quota of three. */
  private void checkQuota(Checks checks, GangPool pool, Demand demand) throws InterruptedException {
    checks.check(pool.name() + ": Kueue admits a Job, and Berth places it on the nodes of its flavor", () -> {
      addJob(pool, "first", "low", 3, demand);
      awaitOnly(pool, "first", 3);
    });
    checks.check(pool.name() + ": a Job beyond the quota stays suspended beside a free GPU", () -> {
      addJob(pool, "extra", "low", 1, demand);
      pool.await("Kueue's refusal", () -> statusOfWorkload(pool, "extra").contains("insufficient unused quota"));
      expectEquals(true, job(pool, "extra").getSpec().getSuspend(), "suspended");
      deactivate(pool, "extra");
    });
    checks.check(pool.name() + ": Kueue preempts a Job, and its GPUs go to the preemptor when its pods have ended", () -> {
      addJob(pool, "urgent", "high", 3, demand);
      pool.await("the preemptor's waiting pods", () -> pool.reports("urgent", 2, "Unschedulable") && pool.bound().size() == 4);
      Checks.expect(statusOfWorkload(pool, "first").contains("Preempted"), "Kueue has not preempted the first Job");
      endTerminatingPods(pool, 3);
      awaitOnly(pool, "urgent", 3);
    });
    checks.check(pool.name() + ": Kueue suspends a running Job, and the preempted one runs again", () -> {
      deactivate(pool, "urgent");
      endTerminatingPods(pool, 3);
      awaitOnly(pool, "first", 3);
    });
  }

  /** Each of two nodes gets one of the Job's pods, and a large pod fits only if one of these moves. */
  private void movesNothing(GangPool pool) throws InterruptedException {
    for (String node : List.of("-0", "-1")) {
      new NodePool(world, pool.name()).addNode(pool.name() + node, "8");
    }
    addJob(pool, "spread", "low", 2, Demand.THREE_CPUS);
    awaitOnly(pool, "spread", 2);
    world.create(World.pod(pool.name(), "large", "berth", "7").edit().editSpec().addToNodeSelector("pool", pool.name()).endSpec().build());
    pool.await("the refusal of a plan", () -> pool.reports("large", 1, "plan: no"));
    expectEquals(List.of(), pool.pods(Pod::isMarkedForDeletion), "evicted pods");
  }

  private void movesOnePod(GangPool pool) throws InterruptedException {
    endTerminatingPods(pool, 1);
    pool.await("the planned pods", () -> pool.bound().equals(List.of("large", "spread", "spread")));
    expectEquals(1, job(pool, "spread").getStatus().getFailed(), "failed pods");
    expectEquals(false, job(pool, "spread").getSpec().getSuspend(), "suspended");
  }

  private void expectHealthy() throws IOException {
    expectEquals(List.of(), release.pods("scheduler").get(0).log().lines().filter(line -> line.contains("ERROR")).toList(), "errors");
    release.expectNothingDenied("berth-scheduler");
  }

  private void deploy(String verb, String opscheArgs) throws IOException, InterruptedException {
    Path values = Files.writeString(berth.folder().resolve(verb + ".yaml"), """
        scheduler: {replicas: 1}
        webhook: {enabled: false}
        config:
          leaderElection: %s
          profiles:
          - schedulerName: berth
            plugins: {multiPoint: {enabled: [{name: GpuPacking}, {name: OPSche}]}}
            pluginConfig: [{name: OPSche, args: {mode: scheduling-failure, minPendingTime: 0s, %s}}]
        """.formatted(ControlledCluster.PATIENT_ELECTION, opscheArgs));
    release.stop("scheduler");
    release.helm(verb, requireNonNull(System.getenv("CHART")), "--values", values.toString());
    release.roll();
  }

  private void create(String manifests) {
    world.client().resourceList("---\n" + manifests).create();
  }

  private GangPool poolWithQuota(String name, Demand demand, int quota) throws InterruptedException {
    GangPool pool = GangPool.create(world, name);
    // The pods get the pool's node selector only from this flavor, so their nodes show that Berth has followed Kueue's choice.
    create("""
        {apiVersion: %1$s, kind: ResourceFlavor, metadata: {name: %2$s}, spec: {nodeLabels: {pool: %2$s}}}
        ---
        {apiVersion: %1$s, kind: ClusterQueue, metadata: {name: %2$s}, spec: {namespaceSelector: {},
          preemption: {withinClusterQueue: LowerPriority},
          resourceGroups: [{coveredResources: [%3$s], flavors: [{name: %2$s, resources: [{name: %3$s, nominalQuota: %4$d}]}]}]}}
        ---
        {apiVersion: %1$s, kind: LocalQueue, metadata: {name: team, namespace: %2$s}, spec: {clusterQueue: %2$s}}""".formatted(API, name,
        demand.resource, quota));
    return pool;
  }

  private void addJob(GangPool pool, String name, String priority, int pods, Demand demand) {
    // It is created suspended, as Kueue's webhook would leave it.
    create("""
        {apiVersion: batch/v1, kind: Job,
          metadata: {name: %1$s, namespace: %2$s, labels: {kueue.x-k8s.io/queue-name: team, kueue.x-k8s.io/priority-class: %3$s}},
          spec: {suspend: true, parallelism: %4$d, completions: %4$d, template: {metadata: {labels: {app: %1$s}},
            spec: {schedulerName: berth, restartPolicy: Never, resourceClaims: [%5$s],
              containers: [{name: main, image: registry.example/pause, resources: {%6$s}}]}}}}""".formatted(name, pool.name(), priority,
        pods, demand.claims, demand.ofContainer));
  }

  private Job job(GangPool pool, String name) {
    return world.client().batch().v1().jobs().inNamespace(pool.name()).withName(name).require();
  }

  private Optional<GenericKubernetesResource> workload(GangPool pool, String job) {
    return world.client().genericKubernetesResources(API, "Workload").inNamespace(pool.name())
        .withLabel("kueue.x-k8s.io/job-uid", job(pool, job).getMetadata().getUid()).list().getItems().stream().findFirst();
  }

  private String statusOfWorkload(GangPool pool, String job) {
    return workload(pool, job).map(workload -> String.valueOf(workload.getAdditionalProperties().get("status"))).orElse("");
  }

  private void deactivate(GangPool pool, String job) {
    world.client().resource(workload(pool, job).orElseThrow()).patch(PatchContext.of(PatchType.JSON_MERGE),
        "{\"spec\": {\"active\": false}}");
  }

  /** Waits until the Job's pods are the only bound ones, and expects each on a node of its own in the pool. */
  private static void awaitOnly(GangPool pool, String job, int pods) throws InterruptedException {
    pool.await("the pods of Job " + job, () -> pool.bound().equals(nCopies(pods, job)));
    Stream<String> nodes = pool.pods(job).stream().map(pod -> pod.getSpec().getNodeName()).filter(node -> node.startsWith(pool.name()));
    expectEquals((long) pods, nodes.distinct().count(), "nodes of the flavor in use");
  }

  private static void endTerminatingPods(GangPool pool, int count) throws InterruptedException {
    pool.await(count + " terminating pods", () -> pool.pods(Pod::isMarkedForDeletion).size() == count);
    for (Pod pod : pool.pods(Pod::isMarkedForDeletion)) {
      pool.remove(pod);
    }
  }
}
