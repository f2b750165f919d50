package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulations of a node with eight CPUs, whose driver offers six of them as one device. */
class ClaimedCpusScenarioTest {
  private static final String GATE = "--feature-gates=DRANodeAllocatableResources=true";

  @TempDir private Path folder;

  private static Sample cluster() {
    return new Sample()
        .add("""
            {apiVersion: v1, kind: Node, metadata: {name: n1},
             status: {allocatable: {cpu: 8}, declaredFeatures: [DRAExtraNodeAllocatableResources]}}""")
        .add("""
            {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1}, spec: {driver: cpu.example.com, nodeName: n1,
             pool: {name: n1, generation: 1, resourceSliceCount: 1},
             devices: [{name: socket, nodeAllocatableResources: {cpu: {mapping: {deviceMultiplier: 6}}}}]}}""")
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: socket}, spec: {}}")
        .add("""
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: socket},
             spec: {devices: {requests: [{name: r, exactly: {deviceClassName: socket}}]}}}""")
        .add("""
            {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a},
             spec: {resources: {cpu: {quota: 7000, limit: 7000}, memory: {quota: -1, limit: -1}}}}""");
  }

  private static String pod(String name, int cpus, String spec, String status) {
    return """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {kai.scheduler/queue: a}},
         spec: {containers: [{name: c, image: x, resources: {requests: {cpu: %d}}}], %s}, status: {%s}}"""
        .formatted(name, cpus, spec, status);
  }

  private static Sample withDumpedPod(String claimed) {
    return cluster().add(pod("pinned", 1, "nodeName: n1",
        "phase: Running, extraNodeAllocatableResources: [{containerName: '', requests: {cpu: " + claimed + "}}]"));
  }

  private String patching(String pod, int cpus) throws IOException {
    return "--script=" + Files.writeString(folder.resolve("script.yaml"),
        "[{at: 30s, patch: pod/%s, with: {spec: {containers: [{name: c, resources: {requests: {cpu: %d}}}]}}}]".formatted(pod, cpus));
  }

  @Test
  void aPodOfADumpCountsWithTheCpusInItsStatus() {
    Ran ran = withDumpedPod("4").add(pod("plain", 4, "", "")).simulate(GATE);

    assertThat(ran.out()).contains("Insufficient cpu", "0 placed, 1 pending");
    assertThat(ran.err()).doesNotContain("unknown field");
  }

  @Test
  void aWrongAmountInThatStatusIsNamed() {
    assertThat(withDumpedPod("lots").simulate(GATE).err()).contains("status.extraNodeAllocatableResources", "\"lots\" is no amount");
  }

  @Test
  void aPatchOfItsRequestsMeetsTheLimitWithThoseCpus() throws IOException {
    Ran ran = withDumpedPod("5").simulate(GATE, "--config=../examples/config/gpu-cluster.yaml", patching("pinned", 3), "--timeline");

    assertThat(ran.out()).contains("refused").doesNotContain("is resized");
  }

  @Test
  void theKubeletDefersANeighbourThatWouldGrowIntoThoseCpus() throws IOException {
    Ran ran = withDumpedPod("4").add(pod("plain", 2, "", "")).simulate(GATE, patching("plain", 6), "--timeline");

    assertThat(ran.out()).containsIgnoringCase("deferred").doesNotContain("is resized");
  }

  @Test
  void theReplacementsOfItsVictimsDoNotTakeTheCpusOfAPreemptorsClaim() throws IOException {
    String step = "[{at: 1m, create: %s}]"
        .formatted(
            pod("pinned", 1, "priorityClassName: system-cluster-critical, resourceClaims: [{name: s, resourceClaimName: socket}]", ""));
    Ran ran = cluster().add("""
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
         template: {metadata: {labels: {app: web}, annotations: {berth.io/simulated-stop-time: '2s,20s'}},
          spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 2}}}]}}}}""")
        .simulate(GATE + ",DRAPreemption=true", "--script=" + Files.writeString(folder.resolve("script.yaml"), step), "--until=10m",
            "--timeline");

    assertThat(ran.out()).contains("default/pinned bound to n1");
    assertThat(ran.out().lines().filter(line -> line.contains(" preempted on n1"))).hasSize(4);
  }

  @Test
  void aPodWithSuchAClaimDoesNotReserveItsQueuesLimit() {
    Ran ran = cluster().add(pod("running", 6, "nodeName: n1, activeDeadlineSeconds: 1800, schedulerName: berth", ""))
        .add(pod("pinned", 2, "schedulerName: berth, resourceClaims: [{name: s, resourceClaimName: socket}]", ""))
        .simulate(GATE, "--config=../examples/config/gpu-autoscaled.yaml", "--until=10m");

    assertThat(ran.out()).contains("too little left of its limit").doesNotContain("limit is held");
  }

  @ParameterizedTest
  @CsvSource({"teams, 1, true", "teams, 2, false", "plain, 1, true", "plain, 2, false"})
  void theCpusOfAClaimCountAgainstTheLimitInEveryProfile(String profile, int cpus, boolean starts) throws IOException {
    Path config = Files.writeString(folder.resolve("config.yaml"), """
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
         profiles: [{schedulerName: plain}, {schedulerName: teams, plugins: {multiPoint: {enabled: [{name: GpuCluster}]}}}]}""");
    Ran ran =
        cluster().add(pod("pinned", cpus, "schedulerName: " + profile + ", resourceClaims: [{name: s, resourceClaimName: socket}]", ""))
            .simulate(GATE, "--config=" + config, "--until=1m");

    assertThat(ran.out()).contains(starts ? "1 placed, 0 pending" : "0 placed, 1 pending");
  }
}
