package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.whatif.result.Placement;
import io.berth.whatif.result.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The workloads of operators are simulated as a cluster would run them, or with a guess. Nodes have four GPUs, and racks two nodes. */
class OperatorWorkloadsTest {
  private static final Path CONFIGURATIONS = Path.of("../../examples/config");
  private static final String IN_ORDER = "startupPolicy: {startupPolicyOrder: InOrder},";
  private static final String AFTER_LEADER = "dependsOn: [{name: leader, status: Ready}],";
  private static final String EXCLUSIVE = "alpha.jobset.sigs.k8s.io/exclusive-topology: rack,";

  @TempDir
  Path folder;

  private static WhatIf cluster(int nodes, String configuration, String... objects) {
    String fleet = IntStream.range(0, nodes).mapToObj(i -> """
        ---
        {apiVersion: v1, kind: Node, metadata: {name: r%d-%d, labels: {rack: r%1$d}},
          status: {allocatable: {cpu: '64', memory: 512Gi, pods: '110', ephemeral-storage: 1Gi, nvidia.com/gpu: '4'}}}
        """.formatted(i / 2, i % 2)).collect(Collectors.joining());
    String queues = List.of("a", "b").stream().map(name -> """
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s},
          spec: {resources: {gpu: {quota: 0, limit: -1, overQuotaWeight: 1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}}
        """.formatted(name)).collect(Collectors.joining());
    return WhatIf.ofText(fleet + queues + "---\n" + String.join("\n---\n", objects))
        .withConfiguration(CONFIGURATIONS.resolve(configuration + ".yaml"));
  }

  private static String template(String scheduler, int gpus) {
    return "{spec: {schedulerName: %s, containers: [{name: node, image: 'app:1', resources: {limits: {nvidia.com/gpu: '%d'}}}]}}"
        .formatted(scheduler, gpus);
  }

  private static String object(String version, String kind, String name, String annotations, String spec) {
    return "{apiVersion: %s, kind: %s, metadata: {name: %s, labels: {kai.scheduler/queue: a}, annotations: {%s}}, spec: {%s}}"
        .formatted(version, kind, name, annotations, spec);
  }

  private static String minimum(int value) {
    return "kai.scheduler/batch-min-member: '" + value + "',";
  }

  /** Returns a replicated job whose Jobs have two pods. */
  private static String jobs(String name, int replicas, String fields, String annotations, String template) {
    return "{name: %s, replicas: %d, %s template: {metadata: {annotations: {%s}}, spec: {parallelism: 2, backoffLimit: 0, template: %s}}}"
        .formatted(name, replicas, fields, annotations, template);
  }

  private static String jobSet(String name, String annotations, String fields, String... jobs) {
    return object("jobset.x-k8s.io/v1alpha2", "JobSet", name, annotations, fields + " replicatedJobs: [" + String.join(", ", jobs) + "]");
  }

  private static String simpleJobSet(String name, String fields) {
    return jobSet(name, minimum(1), fields, jobs("workers", 1, "", "", template("berth", 2)));
  }

  private static String rayCluster(String scheduler, String workers) {
    return "headGroupSpec: {template: %s}, workerGroupSpecs: [{groupName: gpu, %s, template: %s}]"
        .formatted(template(scheduler, 0), workers, template(scheduler, 4));
  }

  private SimulationResult play(WhatIf cluster, String... steps) throws IOException {
    return cluster.withScript(Files.writeString(folder.resolve("script.yaml"), "[" + String.join(", ", steps) + "]"))
        .until(Duration.ofHours(6)).run();
  }

  @Tag("slow")
  @Test
  void aBorrowerEvictsNoJobSetThatHasRunForHours() throws IOException {
    String guest = simpleJobSet("guest", "").replace("queue: a", "queue: b");

    SimulationResult result =
        play(cluster(2, "gpu-cluster", simpleJobSet("one", ""), simpleJobSet("two", "")), "{at: 5h, create: " + guest + "}");

    assertThat(result.preemptions()).isEmpty();
    assertThat(result.pending()).hasSize(2);
  }

  @Test
  void anAnnotatedJobSetIsAGangWithoutAWarning() {
    SimulationResult result = cluster(1, "gpu-cluster", simpleJobSet("train", "")).run();

    assertThat(result.placements()).hasSize(2);
    assertThat(result.warnings()).isEmpty();
  }

  @Test
  void anAppliedRayClusterWithReplicasOfSeveralHostsIsPlaced() {
    String ray = object("ray.io/v1", "RayCluster", "tune", minimum(5), rayCluster("berth", "numOfHosts: 2, replicas: 2"));

    SimulationResult result = cluster(4, "gpu-cluster").applyText(ray).run();

    assertThat(result.pending()).isEmpty();
    assertThat(result.placements()).hasSize(5);
  }

  @Test
  void aRayClusterBelowItsMinimumIsToldThatFigure() {
    String ray = object("ray.io/v1", "RayCluster", "tune", minimum(5), rayCluster("berth", "replicas: 2"));

    assertThat(cluster(4, "gpu-cluster", ray).run().pending()).hasSize(3)
        .allSatisfy(pod -> assertThat(pod.message()).startsWith("RayCluster default/tune needs 5 pods that start together"));
  }

  private static String jobSetOfTheGuide() throws IOException {
    return Files.readString(Path.of("../../examples/changes/jobset.yaml")).replace("queue: research", "queue: a")
        + "---\n{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: racks}, spec: {levels: [{nodeLabel: rack}]}}\n";
  }

  @Test
  void aJobSetWhoseJobExceedsARackIsToldThatWaitingDoesNotHelp() throws IOException {
    String threePods = jobSetOfTheGuide().replace("completions: 2", "completions: 3").replace("parallelism: 2", "parallelism: 3");

    assertThat(cluster(6, "gpu-cluster", threePods).run().pending()).hasSize(6).allSatisfy(pod -> assertThat(pod.message())
        .startsWith("The gang needs 3 pods with 4 GPUs each in one rack, but no such domain holds more than 2 even when empty."));
  }

  @Test
  void aJobSetIsToldThatTooFewRacksHaveRoom() throws IOException {
    String busy = """
        {apiVersion: v1, kind: Pod, metadata: {name: on-%s},
          spec: {nodeName: %1$s, containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: '4'}}}]}}""";

    SimulationResult result = cluster(6, "gpu-cluster", busy.formatted("r0-0"), busy.formatted("r1-0"), jobSetOfTheGuide()).run();

    assertThat(result.pending()).hasSize(4).allSatisfy(pod -> assertThat(pod.message())
        .contains("The gang needs 4 pods with 4 GPUs each, but too few domains have room for a subgroup, which must lie in one rack;"));
  }

  @Test
  void aJobSetThatLacksOtherRoomIsNotToldOfRacks() throws IOException {
    String withDisk = jobSetOfTheGuide().replace("cpu: \"16\"", "ephemeral-storage: 1Gi");

    SimulationResult result = cluster(4, "gpu-cluster", """
        {apiVersion: v1, kind: Pod, metadata: {name: on-%s},
          spec: {nodeName: %1$s, containers: [{name: main, image: app, resources: {requests: {ephemeral-storage: 1Gi}}}]}}"""
        .formatted("r0-0"), withDisk).run();

    assertThat(result.pending()).hasSize(4)
        .allSatisfy(pod -> assertThat(pod.message()).contains("Insufficient ephemeral-storage").doesNotContain("too few domains"));
  }

  @Test
  void aRuntimeWithoutReplicatedJobsIsAGuess() {
    String version = "trainer.kubeflow.org/v1alpha1";
    String runtime = object(version, "TrainingRuntime", "torch", "", "mlPolicy: {numNodes: 2}, template: {spec: {}}");
    String job = object(version, "TrainJob", "train", "", "runtimeRef: {kind: TrainingRuntime, name: torch}");

    assertThat(cluster(1, "gpu-cluster", runtime, job).run().warnings())
        .anySatisfy(warning -> assertThat(warning).asString().contains("TrainJob default/train", "its runtime has no replicatedJobs"));
  }

  @Test
  void volumeClaimPoliciesAreAGuess() {
    String disk = "volumeClaimPolicies: [{templates: [{metadata: {name: data}}]}],";

    assertThat(cluster(1, "gpu-cluster", simpleJobSet("train", disk)).run().warnings()).singleElement().asString()
        .contains("JobSet default/train", "volumeClaimPolicies is not simulated");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "berth, 2, InOrder, true", "berth, 1, InOrder, false", "kai-scheduler, 0, InOrder, false",
    "berth, 2, dependsOn, true", "berth, 1, dependsOn, false", "kai-scheduler, 0, dependsOn, true", "kai-scheduler, 1, dependsOn, false",
    "berth, 2, exclusive-topology, true", "kai-scheduler, 0, exclusive-topology, true", "berth, 0, exclusive-topology, false"})
  void aGangWaitsIfItCountsPodsThatOnlyItsStartCreates(String scheduler, int minimum, String cause, boolean waits) {
    String train = jobSet("train", (minimum > 0 ? minimum(minimum) : "") + (cause.startsWith("exclusive") ? EXCLUSIVE : ""),
        cause.equals("InOrder") ? IN_ORDER : "", jobs("leader", 1, "", "", template(scheduler, 1)),
        jobs("workers", 1, cause.equals("dependsOn") ? AFTER_LEADER : "", "", template(scheduler, 1)));

    SimulationResult result = cluster(4, scheduler.equals("berth") ? "gpu-cluster" : "operators", train).run();

    assertThat(result.pending()).hasSize(waits ? 4 : 0).allSatisfy(pod -> assertThat(pod.message()).contains(cause, "after its start")
        .doesNotContain("needs 2 pods that start together"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"volcano, volcano", "scheduler-plugins, coscheduling"})
  void aTrainJobWaitsIfItsPodGroupCountsLaterJobs(String scheduler, String policy) {
    String runtime = object("trainer.kubeflow.org/v1alpha1", "TrainingRuntime", "staged", "",
        "podGroupPolicy: {%s: {}}, template: {spec: {replicatedJobs: [%s, %s]}}".formatted(policy,
            jobs("leader", 1, "", "", template(scheduler, 0)), jobs("node", 1, AFTER_LEADER, "", template(scheduler, 1))));
    String job = object("trainer.kubeflow.org/v1alpha1", "TrainJob", "train", "", "runtimeRef: {kind: TrainingRuntime, name: staged}");

    assertThat(cluster(1, "operators", runtime, job).run().pending()).hasSize(4)
        .allSatisfy(pod -> assertThat(pod.message()).contains("dependsOn", "podGroupPolicy"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"volcano, 3, 3", "volcano, 2, 0", "scheduler-plugins, 3, 3", "kai-scheduler, 3, 0"})
  void anMpiJobWaitsIfItsPodGroupCountsALateLauncher(String scheduler, int minAvailable, int pending) {
    String job = object("kubeflow.org/v2beta1", "MPIJob", "train", "", """
        launcherCreationPolicy: WaitForWorkersReady, runPolicy: {schedulingPolicy: {minAvailable: %d}},
          mpiReplicaSpecs: {Launcher: {template: %s}, Worker: {replicas: 2, template: %2$s}}"""
        .formatted(minAvailable, template(scheduler, 1)));

    assertThat(cluster(1, "operators", job).run().pending()).hasSize(pending)
        .allSatisfy(pod -> assertThat(pod.message()).contains("WaitForWorkersReady", "set minAvailable to 2"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      volcano | {} | 1
      volcano | {resources: {nvidia.com/gpu: '1'}} | 0
      scheduler-plugins | {resources: {nvidia.com/gpu: '1'}} | 1
      """)
  void theGpusOfASparkGangAreAGuessUnlessItsPodGroupCountsThem(String scheduler, String options, int guesses) {
    String application = object("sparkoperator.k8s.io/v1beta2", "SparkApplication", "etl", "", """
        type: Scala, batchScheduler: %s, batchSchedulerOptions: %s, driver: {}, executor: {gpu: {name: nvidia.com/gpu, quantity: 1}}"""
        .formatted(scheduler, options));

    assertThat(cluster(1, "operators", application).run().warnings())
        .filteredOn(warning -> warning.contains("its PodGroup counts no GPUs")).hasSize(guesses);
  }

  @Tag("slow")
  @Test
  void theLaterJobOfAnOrderedJobSetStartsWholeOrNotAtAll() {
    String train = jobSet("train", minimum(1), IN_ORDER, jobs("server", 1, "", "", template("berth", 1)),
        jobs("clients", 1, "", "", template("berth", 2)));

    assertThat(cluster(1, "gpu-cluster", train).run().placements()).hasSize(2).allMatch(each -> each.pod().startsWith("train-server"));
  }

  @Tag("slow")
  @Test
  void aReclaimTakesAWorkerAndNotTheHeadOfARayCluster() throws IOException {
    String ray = object("ray.io/v1", "RayCluster", "tune", minimum(2), rayCluster("berth", "replicas: 2").replace("gpu: '0'", "gpu: '1'"));
    String queue = """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: owners},
          spec: {resources: {gpu: {quota: 4, limit: -1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}}""";
    String owner = simpleJobSet("owner", "").replace("queue: a", "queue: owners");

    SimulationResult result = play(cluster(3, "gpu-cluster", queue, ray), "{at: 10m, create: " + owner + "}");

    assertThat(result.preemptions()).singleElement().asString().contains("tune-gpu-worker").doesNotContain("tune-head");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResumedWorkloadReclaimsItsQuotaWithoutTheHoldsOfReplicas(boolean isRay) throws IOException {
    String queue = """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: owners},
          spec: {resources: {gpu: {quota: 8, limit: -1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}}""";
    String owner = (isRay
        ? object("ray.io/v1", "RayCluster", "train", minimum(3), "suspend: false, " + rayCluster("berth", "replicas: 2"))
        : jobSet("train", minimum(2), "suspend: false,", jobs("leader", 1, "", "", template("berth", 1)),
            jobs("workers", 1, "", "", template("berth", 3))))
        .replace("queue: a", "queue: owners");
    WhatIf cluster = cluster(2, "gpu-cluster", queue, owner).withScript(Files.writeString(folder.resolve("script.yaml"),
        "[{at: 1m, apply: %s}, {at: 1m, create: %s}, {at: 100s, apply: %s}]"
            .formatted(owner.replace("suspend: false", "suspend: true"), simpleJobSet("guest", ""), owner)));

    assertThat(cluster.until(Duration.ofSeconds(115)).run().pending()).isNotEmpty()
        .allSatisfy(pod -> assertThat(pod.message()).contains("can reclaim its").doesNotContain("replica"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"In, 1", "NotIn, 0"})
  void aDrainRestartsAJobSetUnlessTheFirstMatchingRuleIgnoresIt(String operator, int survivors) throws IOException {
    String policy = "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: %s, values: [42]}}, ".formatted(operator)
        + "{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}, backoffLimit: 0";
    String train = jobSet("train", minimum(1), "failurePolicy: {maxRestarts: 5},", jobs("workers", 1, "", "", template("berth", 4)))
        .replace("backoffLimit: 0", policy);
    WhatIf cluster = cluster(3, "gpu-cluster", train);
    List<Placement> before = cluster.run().placements();

    SimulationResult result = play(cluster, "{at: 1m, drain: " + before.get(0).node() + "}");

    assertThat(result.placements()).hasSize(2).filteredOn(before::contains).hasSize(survivors);
  }

  @Test
  void eachJobStaysInTheRackThatItsTemplateRequires() {
    String rack = "kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack";
    String blocker = """
        {apiVersion: v1, kind: Pod, metadata: {name: blocker},
          spec: {nodeName: r0-0, containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: '1'}}}]}}""";

    SimulationResult result =
        cluster(6, "gpu-cluster", blocker, jobSet("train", minimum(1), "", jobs("workers", 2, "", rack, template("berth", 4)))).run();

    assertThat(result.placements().stream().map(each -> each.pod().split("-", -1)[2] + each.node().split("-", -1)[0]).distinct())
        .hasSize(2);
    assertThat(result.placements()).hasSize(4).extracting(Placement::node).doesNotContain("r0-1");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, a real JobSet without a failurePolicy fails", "0, has a pod that succeeded"})
  void theEndOfAJobSetsPodIsAGuess(int exitCode, String guess) throws IOException {
    WhatIf cluster = cluster(1, "gpu-cluster", simpleJobSet("train", ""));
    String pod = cluster.run().placements().get(0).pod();

    SimulationResult result = play(cluster, "{at: 1m, finish: pod/" + pod + ", exitCode: " + exitCode + "}");

    assertThat(result.warnings()).singleElement().asString().contains("JobSet default/train", guess);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"0, 1", "1, 0"})
  void aCrashRestartsTheWholeJobSet(int maxRestarts, int guesses) throws IOException {
    WhatIf cluster = cluster(1, "gpu-cluster", simpleJobSet("train", "failurePolicy: {maxRestarts: " + maxRestarts + "},"));
    List<String> pods = cluster.run().placements().stream().map(Placement::pod).toList();

    SimulationResult result = play(cluster, "{at: 1m, finish: pod/" + pods.get(0) + ", exitCode: 1}");

    assertThat(result.placements()).hasSize(2).extracting(Placement::pod).doesNotContainAnyElementsOf(pods);
    assertThat(result.warnings()).hasSize(guesses).allSatisfy(warning -> assertThat(warning).contains("more often than maxRestarts"));
  }

  @Tag("slow")
  @Test
  void aDrainDoesNotRestartAJobSetThatIgnoresDisruptions() throws IOException {
    String guide = jobSetOfTheGuide();
    WhatIf cluster =
        cluster(6, "gpu-cluster", guide.replace("action: FailJob", "action: Ignore").replace("maxRestarts: 3", "maxRestarts: 0"));
    String node = cluster.run().placements().get(0).node();

    assertThat(play(cluster, "{at: 1m, drain: " + node + "}").warnings()).noneMatch(warning -> warning.contains("maxRestarts"));
  }

  @Tag("slow")
  @Test
  void theJobSetOfTheGuideMovesToAnotherRackAfterADrain() throws IOException {
    String guide = jobSetOfTheGuide();
    WhatIf cluster = cluster(6, "gpu-cluster", guide.replace("maxRestarts: 3", "maxRestarts: 0"));
    String node = cluster.run().placements().get(0).node();

    SimulationResult result = play(cluster, "{at: 1m, drain: " + node + "}");

    assertThat(result.placements()).hasSize(4).noneMatch(each -> each.node().startsWith(node.split("-", -1)[0]));
    assertThat(result.preemptions()).isEmpty();
    assertThat(result.warnings()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"app:2, 1", "app:1, 0"})
  void theUpgradeOfARayServiceIsAGuess(String image, int guesses) throws IOException {
    String service =
        object("ray.io/v1", "RayService", "serve", minimum(3), "rayClusterConfig: {" + rayCluster("berth", "replicas: 2") + "}");

    SimulationResult result = play(cluster(3, "gpu-cluster", service), "{at: 1m, apply: " + service.replace("app:1", image) + "}");

    assertThat(result.warnings()).filteredOn(warning -> warning.contains("its upgrade is simulated pod by pod")).hasSize(guesses);
  }

  @Tag("slow")
  @Test
  void aBlueGreenRolloutIsAGuess() throws IOException {
    String rollout = object("argoproj.io/v1alpha1", "Rollout", "web", "", "strategy: {blueGreen: {}}, template: " + template("berth", 1));

    SimulationResult result = play(cluster(1, "gpu-cluster", rollout), "{at: 1m, apply: " + rollout.replace("app:1", "app:2") + "}");

    assertThat(result.warnings()).singleElement().asString().contains("Rollout default/web", "blueGreen keeps all old pods");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"2, 3", "3, 0"})
  void theAnnotationOfARayJobCountsPodsWithoutTheSubmitter(int minimum, int placed) {
    String job = object("ray.io/v1", "RayJob", "tune", minimum(minimum),
        "submitterPodTemplate: " + template("berth", 0) + ", rayClusterSpec: {" + rayCluster("berth", "replicas: 2") + "}");

    assertThat(cluster(1, "gpu-cluster", job).run().placements()).hasSize(placed);
  }

  @Tag("slow")
  @Test
  void aScaleDownRemovesWholeReplicasOfSeveralHosts() throws IOException {
    String ray = object("ray.io/v1", "RayCluster", "tune", minimum(3), rayCluster("berth", "numOfHosts: 2, replicas: 3"));
    WhatIf cluster = cluster(6, "gpu-cluster", ray);
    String selector = """
        {apiVersion: v1, kind: Pod, metadata: {name: beside-%s-%s}, spec: {schedulerName: berth, containers: [{name: main, image: app}],
          affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {matchLabels:
            {ray.io/worker-group-replica-name: gpu-%1$s, ray.io/replica-host-index: '%2$s'}}}]}}}}""";

    SimulationResult result = play(cluster, "{at: 1m, apply: " + ray.replace("replicas: 3", "replicas: 1") + "}",
        "{at: 5m, create: [" + String.join(", ", selector.formatted(0, 0), selector.formatted(0, 1), selector.formatted(1, 0)) + "]}");

    assertThat(result.pending()).singleElement().satisfies(pod -> assertThat(pod.pod()).isEqualTo("beside-1-0"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"ray.io/gang-scheduling-enabled, 0, 1", "other, 2, 0"})
  void schedulerPluginsNeedTheLabelAndTheNameThatKubeRayUses(String label, int placed, int guesses) {
    String ray = object("ray.io/v1", "RayCluster", "tune", "", rayCluster("scheduler-plugins", "replicas: 2"))
        .replace("kai.scheduler/queue", label);

    SimulationResult result = cluster(1, "operators", ray).run();

    assertThat(result.placements()).hasSize(placed);
    assertThat(result.warnings()).filteredOn(warning -> warning.contains("overwrites that with scheduler-plugins-scheduler"))
        .hasSize(guesses);
  }
}
