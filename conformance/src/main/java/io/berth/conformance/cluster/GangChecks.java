package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expectEquals;
import static java.util.Collections.nCopies;

import io.berth.conformance.cluster.GangPool.Format;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The command behind {@code conformance/cluster --gangs}: Jobs in each format of pod groups, beside upstream's Job and claim controllers.
 * The scheduler is installed from the chart, and has only the rights that the chart grants for its configuration.
 */
public final class GangChecks {
  private static final String CRD = """
      {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
        metadata: {name: podgroups.%1$s, annotations: {api-approved.kubernetes.io: unapproved}},
        spec: {group: %1$s, scope: Namespaced, names: {kind: PodGroup, plural: podgroups}, versions: [{name: %2$s, served: true,
          storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}""";
  private static final String QUEUE = """
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s},
        spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: -1}}}}""";
  private static final String PRIORITY =
      "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: %s}, value: %d, preemptionPolicy: %s}";

  private static final String GATES = "GenericWorkload: true, TopologyAwareWorkloadScheduling: true, CompositePodGroup: true";
  private static final String QUEUES = "enabled: [{name: QueueCapacity}, {name: FairShare}]";
  private static final String EVICT_AT_ONCE = "{name: FairShare, args: {defaultReclaimMinRuntime: 0s, defaultPreemptMinRuntime: 0s}}";

  /** The gangs' queue, whose quota covers all its pods. */
  private static final String OWNER = "owner";

  /** The reason why a gang may evict. Its rivals have its priority, and are in the victims' queue. */
  private enum Cause {
    PREEMPTION(OWNER, "high", "high-no-preemption"),
    RECLAIM("borrower", "low", "low");

    final String victimQueue;
    final String gangClass;
    final String rivalClass;

    Cause(String victimQueue, String gangClass, String rivalClass) {
      this.victimQueue = victimQueue;
      this.gangClass = gangClass;
      this.rivalClass = rivalClass;
    }
  }

  private final World world;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final ChartRelease release;
  private final Process jobController;
  private Process claimController;

  private GangChecks(World world, BerthProcess.Command berth, Path kubeconfig, ChartRelease release) throws IOException {
    this.world = world;
    this.berth = berth;
    this.kubeconfig = kubeconfig;
    this.release = release;
    jobController = startControllers("job");
    claimController = startControllers("resourceclaim-controller");
  }

  private Process startControllers(String names) throws IOException {
    return berth.startControllers(kubeconfig, names, "--feature-gates=GenericWorkload=true,WorkloadWithJob=true");
  }

  /** Runs the checks with the arguments of {@link Main} and the chart in {@code $CHART}, and ends the process: with 0 if all passed. */
  public static void main(String[] args) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    var kubeconfig = Path.of(args[0]);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    try (var world = new World(kubeconfig, List.of()); var release = new ChartRelease(world.client(), berth, kubeconfig)) {
      new GangChecks(world, berth, kubeconfig, release).run(checks);
    } catch (RuntimeException e) {
      checks.fail("the set-up", e.toString());
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    world.namespace(ChartRelease.NAMESPACE);
    create(CRD.formatted("scheduling.volcano.sh", "v1beta1"), CRD.formatted("scheduling.x-k8s.io", "v1alpha1"),
        PRIORITY.formatted("low", 10, "PreemptLowerPriority"), PRIORITY.formatted("high", 50, "PreemptLowerPriority"),
        PRIORITY.formatted("high-no-preemption", 50, "Never"),
        "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}");

    deploy("install", GATES, "enabled: [{name: VolcanoPodGroups}, {name: SchedulerPluginsPodGroups}]");
    checkFormats(checks, "gates", Format.KUBERNETES, Format.COMPOSITE, Format.VOLCANO, Format.SCHEDULER_PLUGINS);
    checkEviction(checks, "gates", Format.KUBERNETES, Cause.PREEMPTION);
    checks.check("gates: no error is logged, and no request was denied", this::expectHealthy);

    deploy("upgrade", GATES, QUEUES);
    create(QUEUE.formatted(OWNER, 100), QUEUE.formatted(Cause.RECLAIM.victimQueue, 0));
    checkFormats(checks, "gates-queues", Format.KAI, Format.KAI_ANNOTATION);
    checkEviction(checks, "gates-queues", Format.KUBERNETES, Cause.RECLAIM);
    checks.check("gates-queues: no error is logged, and no request was denied", this::expectHealthy);

    jobController.destroyForcibly().waitFor();
    berth.startControllers(kubeconfig, "job");
    deploy("upgrade", "", QUEUES);
    checkFormats(checks, "queues", Format.KAI, Format.KAI_ANNOTATION);
    checkEviction(checks, "queues", Format.KAI, Cause.PREEMPTION);
    checkEviction(checks, "queues", Format.KAI, Cause.RECLAIM);
    checks.check("queues: no error is logged, and no request was denied", this::expectHealthy);
  }

  private void checkFormats(Checks checks, String setUp, Format... formats) throws InterruptedException {
    for (Format format : formats) {
      checks.check(setUp + ", " + label(format) + ": two gangs of three on room for four run one after the other",
          () -> runsInTurn(setUp + "-" + label(format), format));
    }
  }

  private void checkEviction(Checks checks, String setUp, Format format, Cause cause) throws InterruptedException {
    checks.check(setUp + ", " + label(format) + ": a gang of four evicts once by " + label(cause) + ", and gets the devices released late",
        () -> getsHeldDevices(setUp + "-" + label(cause), format, cause));
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void create(String... objects) {
    Stream.of(objects).forEach(object -> world.client().resourceList("---\n" + object).create());
  }

  private void deploy(String verb, String gates, String plugins) throws IOException, InterruptedException {
    Path values = Files.writeString(berth.folder().resolve(verb + ".yaml"), """
        scheduler: {replicas: 1}
        webhook: {enabled: false}
        featureGates: {DRAPreemption: true, %s}
        config:
          leaderElection: %s
          profiles: [{schedulerName: berth, plugins: {multiPoint: {%s}}, pluginConfig: [%s]}]
        """.formatted(gates, ControlledCluster.PATIENT_ELECTION, plugins, plugins.equals(QUEUES) ? EVICT_AT_ONCE : ""));
    release.stop("scheduler");
    release.helm(verb, System.getenv().getOrDefault("CHART", "charts/berth"), "--values", values.toString());
    release.roll();
  }

  private void runsInTurn(String name, Format format) throws InterruptedException {
    var pool = GangPool.create(world, name);
    pool.addNodes(4);
    pool.addJob("a", format, 3, OWNER, "low");
    pool.addJob("b", format, 3, OWNER, "low");
    pool.await("three bound pods", () -> pool.bound().size() >= 3);
    String first = pool.bound().get(0);
    String second = first.equals("a") ? "b" : "a";
    pool.await("the reason of the waiting gang", () -> pool.reports(second, 3, "only 1 fits"));
    expectEquals(nCopies(3, first), pool.bound(), "bound pods");
    awaitConditions(pool, format, "False", "True");

    world.client().batch().v1().jobs().inNamespace(pool.name()).withName(first).delete();
    for (Pod pod : pool.pods(first)) {
      pool.remove(pod);
    }
    pool.await("the second gang", () -> pool.bound().equals(nCopies(3, second)));
    awaitConditions(pool, format, "True", "True");
  }

  /** Waits for the sorted values of the condition that the scheduler writes on upstream's groups. */
  private void awaitConditions(GangPool pool, Format format, String... values) throws InterruptedException {
    List<String> kinds = switch (format) {
      case KUBERNETES -> List.of("PodGroup");
      case COMPOSITE -> List.of("PodGroup", "CompositePodGroup");
      default -> List.of();
    };
    for (String kind : kinds) {
      String path = "/apis/scheduling.k8s.io/v1beta1/namespaces/" + pool.name() + "/" + kind.toLowerCase(Locale.ROOT) + "s";
      pool.await("the conditions " + List.of(values) + " of " + path, () -> JsonMapper.shared().readTree(world.client().raw(path))
          .path("items").valueStream().flatMap(group -> group.at("/status/conditions").valueStream())
          .filter(condition -> condition.path("type").asString("").equals(kind + "InitiallyScheduled"))
          .map(condition -> condition.path("status").asString("")).sorted().toList().equals(List.of(values)));
    }
  }

  /** Six nodes are full, so that a second round of evictions would find victims. */
  private void getsHeldDevices(String name, Format format, Cause cause) throws IOException, InterruptedException {
    var pool = GangPool.create(world, name);
    pool.addNodes(6);
    pool.addJob("low", Format.NONE, 6, cause.victimQueue, "low");
    pool.await("six bound pods", () -> pool.bound().size() == 6);
    pool.addPod("earlier-rival", cause.victimQueue, cause.rivalClass);
    pool.await("the rival's attempt", () -> pool.reports("earlier-rival", 1, "Unschedulable"));
    pool.addJob("gang", format, 4, OWNER, cause.gangClass);
    pool.await("four victims", () -> pool.pods(Pod::isMarkedForDeletion).size() >= 4);
    List<Pod> victims = pool.pods(Pod::isMarkedForDeletion);
    List<String> freed = victims.stream().map(pod -> pod.getSpec().getNodeName()).sorted().toList();
    expectEquals(4, freed.size(), "victims");
    pool.await("nominations for " + freed, () -> freed.equals(
        pool.pods("gang").stream().map(pod -> pod.getStatus().getNominatedNodeName()).filter(Objects::nonNull).sorted().toList()));

    claimController.destroyForcibly().waitFor();
    try {
      releaseAllButOne(pool, victims, cause);
    } finally {
      claimController = startControllers("resourceclaim-controller");
    }
    pool.await("the gang's bindings", () -> pool.bound().size() == 6);
    expectEquals(List.of("gang", "gang", "gang", "gang", "low", "low"), pool.bound(), "bound pods");
    expectEquals(List.of(), pool.pods(Pod::isMarkedForDeletion), "further victims");
    expectEquals(freed, pool.pods("gang").stream().map(pool::claimOf)
        .map(claim -> claim.getStatus().getAllocation().getDevices().getResults().get(0).getPool()).sorted().toList(),
        "the gang's devices");
  }

  /** Ends the victims, and deallocates their claims one by one in the controller's place. After each, a new pod asks for a device. */
  private void releaseAllButOne(GangPool pool, List<Pod> victims, Cause cause) throws InterruptedException {
    for (Pod victim : victims) {
      pool.remove(victim);
    }
    for (int i = 1; i < victims.size(); i++) {
      ResourceClaim claim = pool.claimOf(victims.get(i));
      claim.getStatus().setAllocation(null);
      claim.getStatus().setReservedFor(List.of());
      world.client().resource(claim).updateStatus();
      String rival = "rival-" + i;
      pool.addPod(rival, cause.victimQueue, cause.rivalClass);
      pool.await("the attempt of " + rival, () -> pool.reports(rival, 1, "PodScheduled"));
      expectEquals(List.of("low", "low"), pool.bound(), "bound pods after " + i + " released claims");
      expectEquals(List.of(), pool.pods(Pod::isMarkedForDeletion), "further victims");
    }
  }

  private void expectHealthy() throws IOException {
    expectEquals(List.of(), release.pods("scheduler").get(0).log().lines().filter(line -> line.contains("ERROR")).toList(), "errors");
    release.expectNothingDenied("berth-scheduler");
  }
}
