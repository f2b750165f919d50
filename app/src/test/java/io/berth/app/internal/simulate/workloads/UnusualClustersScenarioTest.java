package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** States of budgets, DaemonSets, slices and RayJobs that a simulation must not take for the usual ones. */
final class UnusualClustersScenarioTest {
  private final Sample cluster = new Sample().node("n1", "a").node("n2", "a");

  private JsonNode report(String option) {
    return JsonMapper.shared().readTree(cluster.simulate(option, "-o", "json").out());
  }

  @ParameterizedTest
  @CsvSource({"SyncFailed, false", "InsufficientPods, true"})
  void aBudgetThatItsControllerCannotComputeBlocksADrain(String reason, boolean drainable) {
    cluster.owned("Store", "store-1", 1, "n1").owned("Store", "store-2", 1, "n2").add("""
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: store, uid: budget},
         spec: {selector: {matchLabels: {app: store}}, maxUnavailable: 1},
         status: {currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0, conditions: [
           {type: DisruptionAllowed, status: 'False', reason: %s, message: m, lastTransitionTime: '2025-12-01T00:00:00Z'}]}}"""
        .formatted(reason));

    assertThat(report("--drain=n1").get("drainable").asBoolean()).isEqualTo(drainable);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|',
      value = {"type: RollingUpdate | 1", "rollingUpdate: {maxSurge: 1, maxUnavailable: 0} | 1", "type: OnDelete | 2"})
  void aRolloutDeletesTheDaemonOfATaintedNode(String strategy, int left, @TempDir Path folder) throws IOException {
    cluster.workload("DaemonSet", "agent", "updateStrategy: {" + strategy + "}", 1, "");
    Path script = Files.writeString(folder.resolve("script.yaml"), """
        - {at: 1m, patch: node/n2, with: {spec: {taints: [{key: dedicated, effect: NoSchedule}]}}}
        - {at: 2m, apply: %s}
        """.formatted(new Sample().workload("DaemonSet", "agent", "updateStrategy: {" + strategy + "}", 2, "")));

    assertThat(report("--script=" + script).get("placements").size()).isEqualTo(left);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--until=1m", "--drain=n2"})
  void devicesThatTakeResourcesOfTheirNodeGetAWarning(String question) {
    cluster.owned("ReplicaSet", "web-1", 1, "n2").add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {driver: cpu.example.com, nodeName: n1,
         pool: {name: n1, generation: 1, resourceSliceCount: 1},
         devices: [{name: core, nodeAllocatableResources: {cpu: {mapping: {deviceMultiplier: 1}}}}]}}""");

    assertThat(cluster.simulate(question).err()).contains("nodeAllocatableResources of driver cpu.example.com are not counted");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"true | shutdownAfterJobFinishes: true", "false | shutdownAfterJobFinishes: false",
    "true | deletionStrategy: {onSuccess: {policy: DeleteSelf}, onFailure: {policy: DeleteNone}}",
    "true | deletionStrategy: {deletionRules: [{policy: DeleteCluster, condition: {jobStatus: SUCCEEDED, ttlSeconds: 60}}]}",
    "false | deletionStrategy: {deletionRules: [{policy: DeleteCluster, condition: {jobStatus: FAILED}}]}",
    "false | deletionStrategy: {onSuccess: {policy: DeleteWorkers}, onFailure: {policy: DeleteCluster}}"})
  void roomIsHeldBehindARayHeadOnlyIfItsJobDeletesIt(boolean shutsDown, String spec, @TempDir Path folder) throws IOException {
    String out = behindARayJob(spec).simulate(folder, rayRules(folder), "-o", "json");

    assertThat(JsonMapper.shared().readTree(out).get("placements").findValuesAsString("pod"))
        .filteredOn(pod -> pod.startsWith("small")).hasSize(shutsDown ? 0 : 1);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"true | shutdownAfterJobFinishes: true", "false | shutdownAfterJobFinishes: false",
    "true | deletionStrategy: {deletionRules: [{policy: DeleteCluster, condition: {jobStatus: SUCCEEDED}}]}"})
  void aReplayKnowsWhetherARayJobShutsItsClusterDown(boolean shutsDown, String spec, @TempDir Path folder) throws IOException {
    Path recording = folder.resolve("run.berth");
    behindARayJob(spec).run("record", folder, rayRules(folder), "--out=" + recording);

    Ran replay = Ran.berth(
        "simulate", "--replay=" + recording, "--config=" + folder.resolve("config.yaml"), "--feature-gates=DRAPreemption=true");

    assertThat(replay.out()).contains("0 placed here only", (shutsDown ? 2 : 1) + " pending in both");
    assertThat(replay.err()).isEmpty();
  }

  private static String rayRules(Path folder) throws IOException {
    return "--workload-rules=" + Files.writeString(folder.resolve("rules.yaml"), """
        rules: [{group: ray.io, versions: [v1], kind: RayJob, pods: []}, {group: ray.io, versions: [v1], kind: RayCluster, pods: []}]""");
  }

  private static GpuStory behindARayJob(String spec) {
    return GpuStory.nodes(1).queue("q", 8).add("""
        {apiVersion: ray.io/v1, kind: RayJob, metadata: {name: r, namespace: default, uid: job, labels: {kai.scheduler/queue: q}},
         spec: {%s}}
        ---
        {apiVersion: ray.io/v1, kind: RayCluster, spec: {}, metadata: {name: r, namespace: default, uid: cluster,
         ownerReferences: [{apiVersion: ray.io/v1, kind: RayJob, name: r, uid: job, controller: true}]}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: head, labels: {ray.io/cluster: r},
          ownerReferences: [{apiVersion: ray.io/v1, kind: RayCluster, name: r, uid: cluster, controller: true}]},
         spec: {schedulerName: berth, priorityClassName: train,
          containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 4}}}]}}""".formatted(spec))
        .at("1m", GpuStory.job("large", "q", 8)).at("20m", GpuStory.job("small", "q", 1)).until("21m");
  }
}
