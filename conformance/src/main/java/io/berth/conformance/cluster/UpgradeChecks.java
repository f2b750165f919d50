package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.ChartRelease.NAMESPACE;
import static io.berth.conformance.cluster.QueuePool.BATCH;
import static io.berth.conformance.cluster.QueuePool.GUEST;
import static io.berth.conformance.cluster.QueuePool.SERVER;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command behind {@code conformance/cluster --upgrade}: the {@link UpgradeStory stories} across a change of the chart's {@code config},
 * with the values for a GPU cluster and the chart's rights. Restarts with a failing kind of owners and with a damaged state follow.
 */
public final class UpgradeChecks {
  private static final String JOB_SETS = """
      {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: jobsets.jobset.x-k8s.io},
        spec: {group: jobset.x-k8s.io, scope: Namespaced, names: {kind: JobSet, plural: jobsets}, versions: [
          {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}},
          {name: v1alpha2, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}]}}""";
  private static final String MISSING_WEBHOOK = """
      {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
        "clientConfig": {"service": {"namespace": "default", "name": "missing"}}}}""";

  private final World world;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final ChartRelease release;
  private final QueuePool custom;
  private final String chart = System.getenv().getOrDefault("CHART", "charts/berth");

  private UpgradeChecks(World world, BerthProcess.Command berth, Path kubeconfig, ChartRelease release) {
    this.world = world;
    this.berth = berth;
    this.kubeconfig = kubeconfig;
    this.release = release;
    custom = new QueuePool(world, "custom");
  }

  /** Runs the checks with the arguments of {@link Main}, and ends the process. {@code $EARLIER} may name the clone of a release. */
  public static void main(String[] args) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    var kubeconfig = Path.of(args[0]);
    var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
    try (var world = new World(kubeconfig, List.of()); var release = new ChartRelease(world.client(), berth, kubeconfig)) {
      new UpgradeChecks(world, berth, kubeconfig, release).run(checks, System.getenv("EARLIER"));
    } catch (RuntimeException e) {
      checks.fail("the set-up", e.toString());
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private void run(Checks checks, @Nullable String earlier) throws IOException, InterruptedException {
    // The queue policy lets a controller release a pod only under its own service account, as in a real cluster.
    berth.startControllers(kubeconfig, "job,replicaset", "--use-service-account-credentials");
    world.namespace(NAMESPACE);
    custom.apply(JOB_SETS);
    if (earlier != null) {
      checks.check("an upgrade with the earlier release's own values keeps every Queue, and its webhook keeps the limit",
          () -> upgradeFrom(Path.of(earlier)));
    }
    configure(chart, "20m");
    release.roll();
    List<UpgradeStory> stories = UpgradeStory.all(queue -> metric("queue_gpu_usage{queue_name=\"" + queue + "\"}"));
    for (UpgradeStory story : stories) {
      story.before().play(new QueuePool(world, story.pool()));
    }
    checks.check("a first installation gives no warning about the state", () -> expectWarnings(0));

    configure(chart, "30m");
    release.roll();
    leader();
    for (UpgradeStory story : stories) {
      checks.check("upgrade: " + story.promise(), () -> story.after().play(new QueuePool(world, story.pool())));
    }
    checks.check("a pod whose owner cannot be listed keeps its queue, and the log and the gauge show the kind", this::ownersFail);
    checks.check("a damaged state gives one warning, and that pod still breaks no limit", this::stateIsDamaged);
    checks.check("no request of the scheduler was denied", () -> release.expectNothingDenied("berth-scheduler"));
    if (earlier != null) {
      checks.check("after a rollback, the earlier release schedules", () -> rollBack(Path.of(earlier)));
    }
  }

  private void upgradeFrom(Path clone) throws IOException, InterruptedException {
    YamlFile values = YamlFile.read(clone.resolve("charts/berth/examples/gpu-cluster.yaml"));
    values.root().withObjectProperty("config").set("leaderElection", YamlFile.parse(ControlledCluster.PATIENT_ELECTION));
    Path file = values.writeTo(berth.folder().resolve("earlier-values.yaml"));
    var resizes = new ChartResizes(world);
    try (ChartRelease earlier = releaseOf(clone, "installed")) {
      earlier.helm("install", clone.resolve("charts/berth").toString(), "--values", file.toString());
      earlier.roll();
      earlier.route(earlier.pods("webhook").get(0));
      earlier.requireRoute();
      resizes.create();
      resizes.awaitRefusal();
      release.helmKeepingQueues("upgrade", chart, "--values", file.toString());
      earlier.stop("webhook");
      earlier.stop("scheduler");
    }
    release.roll();
    leader();
    release.route(release.pods("webhook").get(0));
    release.requireRoute();
    resizes.growTogether();
    resizes.delete();
    release.stop("webhook"); // the next values have no webhook, so Helm deletes its role
  }

  private ChartRelease releaseOf(Path clone, String folder) throws IOException {
    Path own = Files.createDirectory(berth.folder().resolve(folder));
    return new ChartRelease(world.client(), new BerthProcess.Command(clone.resolve("berth"), berth.kubeconfig(), own), kubeconfig);
  }

  /** Installs or upgrades the release. Only the times differ from the chart's example. */
  private void configure(String source, String usageWindow) throws IOException, InterruptedException {
    YamlFile values = YamlFile.read(Path.of(source, "examples/gpu-cluster.yaml"));
    values.root().set("config", YamlFile.parse("profiles: [{schedulerName: berth}]"));
    values.argsOf("FairShare").put("usageWindow", usageWindow).put("defaultReclaimMinRuntime", "0s");
    values.argsOf("StaleGangEviction").put("stalenessGracePeriod", "30m");
    values.argsOf("Backfill").put("holdAfter", "1s").put("lostMemberHold", "30m");
    values.root().withObjectProperty("webhook").put("enabled", false);
    values.root().withObjectProperty("config").set("leaderElection", YamlFile.parse(ControlledCluster.PATIENT_ELECTION));
    release.helm("upgrade", source, "--install", "--values", values.writeTo(berth.folder().resolve("values.yaml")).toString());
  }

  private ChartPod leader() throws InterruptedException {
    Checks.await(ChartPod.TIMEOUT, "a leader", () -> findLeader().isPresent());
    return findLeader().orElseThrow();
  }

  private Optional<ChartPod> findLeader() {
    return release.pods("scheduler").stream().filter(pod -> pod.log().contains("leading:")).findAny();
  }

  /** Returns the value of one of the leader's series, or NaN. */
  private double metric(String series) {
    try {
      String token = world.client().getConfiguration().getAutoOAuthToken();
      return findLeader().orElseThrow().get("metrics", "https", "/metrics", token).lines().filter(line -> line.startsWith(series))
          .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findAny().orElse(Double.NaN);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void expectWarnings(int count) throws InterruptedException {
    List<String> warnings = leader().log().lines().filter(line -> line.contains("WARN") && line.contains("berth-state")).toList();
    Checks.expect(warnings.size() == count && !leader().log().contains("ERROR"), leader().log());
  }

  private void ownersFail() throws IOException, InterruptedException {
    custom.create(2, 8);
    HasMetadata owner =
        custom.apply(
            "{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: set, labels: {kai.scheduler/queue: " + GUEST + "}}}");
    custom.addPod("labels: {app: set}, ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: set, uid: "
        + owner.getMetadata().getUid() + "}]", SERVER, 8);
    custom.awaitRunning("set");
    convertJobSets(MISSING_WEBHOOK);
    release.restartSchedulers();
    custom.addPod("second", GUEST, BATCH, 8);
    custom.awaitMessage("second", "limit");
    leader().awaitLog("cannot watch jobsets");
    Checks.expectEquals(0.0, metric("berth_watch_up{resource=\"jobsets.jobset.x-k8s.io/v1alpha2\"}"), "the gauge of JobSets");
    Checks.expectEquals(1.0, metric("berth_watch_up{resource=\"pods.v1\"}"), "the gauge that BerthWatchLost reads");
    expectWarnings(0);
  }

  private void convertJobSets(String conversion) {
    world.client().apiextensions().v1().customResourceDefinitions().withName("jobsets.jobset.x-k8s.io")
        .patch(PatchContext.of(PatchType.JSON), "[{\"op\": \"add\", \"path\": \"/spec/conversion\", \"value\": " + conversion + "}]");
  }

  private void stateIsDamaged() throws IOException, InterruptedException {
    release.stop("scheduler");
    world.client().configMaps().inNamespace(NAMESPACE).withName("berth-state").edit(map -> map.edit()
        .addToBinaryData("state.json.gz", requireNonNull(map.getBinaryData().get("state.json.gz")).substring(0, 100)).build());
    release.roll();
    custom.awaitMessage("second", "can list jobsets");
    expectWarnings(1);
    convertJobSets("{\"strategy\": \"None\"}");
    custom.awaitMessage("second", "limit");
    custom.awaitRunning("set");
  }

  private void rollBack(Path clone) throws IOException, InterruptedException {
    release.helm("rollback", "1");
    release.stop("scheduler");
    try (ChartRelease earlier = releaseOf(clone, "earlier")) {
      earlier.roll();
      custom.remove(custom.pod("set"));
      custom.awaitRunning("second");
    }
  }
}
