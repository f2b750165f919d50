package io.berth.app.internal.simulate.waiting;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.nodes;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Waits with a second cause that does not decide, and jobs that could never run. */
@Tag("queues")
class TrueCausesScenarioTest {
  private static final String ONE_RACK = "kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack";
  private static final String DISKS =
      "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disk}, provisioner: disk.example.com}";
  private static final String SCRATCH = "volumes: [{name: scratch, ephemeral: {volumeClaimTemplate: "
      + "{spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]";
  private static final String BESIDE_CACHE = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
      + "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}}]}}";

  @TempDir private Path folder;

  private static Work me(int gpus) {
    return job("me", "a", gpus);
  }

  private static String model(String name, int count) {
    return "deviceClassName: gpu, count: %d, selectors: [{cel: {expression: 'device.attributes[\"gpu.example.com\"].model == \"%s\"'}}]"
        .formatted(count, name);
  }

  private static GpuStory full(GpuStory oneNode) {
    return oneNode.queue("a", 8).queue("b", 8).at("0s", job("x", "b", 8));
  }

  private static GpuStory halfBorrowed() {
    return nodes(1).queue("a", 8).queue("b", 0, -1, "reclaimMinRuntime: 1h").queue("c", 4).at("0s", job("x", "b", 4));
  }

  static Stream<Arguments> openings() {
    return Stream.of(
        Arguments.of("No node that the pod may use offers rdma/hca", full(nodes(1)).at("1m", me(1).limit("rdma/hca: 1"))),
        Arguments.of("The pod claims the device class gpus, which does not exist",
            full(GpuStory.nodeWithClaims()).template("t", "deviceClassName: gpus").at("1m", me(0).claim("t"))),
        Arguments.of("No node that the pod may use has the devices",
            full(GpuStory.nodeWithClaims()).template("t", model("other", 1)).at("1m", me(0).claim("t"))),
        Arguments.of("The job would fit with node n0, but does not tolerate the taint gpu",
            new GpuStory().node(8, "", "taints: [{key: gpu, effect: NoSchedule}]").node(0, "").queue("a", 8).at("1m", me(1))),
        Arguments.of("The job would fit with node n1, which is cordoned",
            nodes(1).node(8, "", "unschedulable: true").queue("a", 16).at("1m", me(8).gang(2))),
        Arguments.of("The gang needs 3 pods with 8 GPUs each, but its nodes hold only 2",
            nodes(2).queue("a", 24).add(DISKS).at("1m", me(8).gang(3).spec(SCRATCH))),
        Arguments.of("The gang needs 3 pods with 8 GPUs each, but its nodes hold only 2 even",
            nodes(2).queue("a", 24)
                .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {queue: a, minMember: 3}}")
                .at("1m", me(8).cpus(16).inPodGroup("g"), job("worker", "a", 8).pods(2).inPodGroup("g"))),
        Arguments.of("The gang needs 2 pods with 8 GPUs each in one rack, but no such domain",
            nodes(2).node(0, "rack: r0").queue("a", 16).at("1m", me(8).gang(2).annotated(ONE_RACK))),
        Arguments.of("It is the job's turn", halfBorrowed().at("0s", job("z", "c", 4)).at("1m", me(8))),
        Arguments.of("The job can evict other pods from 2026-01-01T01:07:00Z", halfBorrowed().at("7m", job("z", "b", 4)).at("8m", me(8))),
        Arguments.of("The job needs 8 GPUs in the rack of its running members (r0)",
            new GpuStory().node(8, "rack: r0").node(8, "rack: r0").node(8, "rack: r1").queue("a", 16)
                .at("0s", me(8).gang(2).annotated(ONE_RACK)).step("27m", "drain: n0")),
        Arguments.of("The job needs 4 GPUs, but its nodes have 0 GPUs free",
            GpuStory.nodeWithClaims().node(8, "").node(8, "").template("t", model("n0", 4)).queue("a", 8).queue("b", 24)
                .at("0s", job("x", "b", 8).on("n0"), job("v", "b", 1).pods(6).on("n1"), job("z", "b", 1).pods(6).on("n2"))
                .at("28m", me(0).claim("t"))),
        Arguments.of("The job needs 8 GPUs, but its nodes have 4 GPUs free",
            nodes(1).queue("a", 8).at("0s", job("x", "", 4).priority("build")).at("28m", me(8))),
        Arguments.of("The job needs 1 GPU, but", full(nodes(1)).at("28m", me(1).annotated("kai.scheduler/preemption-delay: 1h"))),
        Arguments.of("The job needs 2 GPUs, but", full(nodes(1)).at("28m", me(2).priority("polite"))),
        Arguments.of("The job is rejected by InterPodAffinity",
            nodes(1).queue("a", 8).at("0s", notebook("x", "a", 1)).at("1m", me(1).spec(BESIDE_CACHE))),
        Arguments.of("No node matches the pod's node selector",
            nodes(2).queue("a", 8, 8, "").at("0s", job("x", "a", 8)).at("1m", me(1).on("n9"))));
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @MethodSource("openings")
  void theMessageOpensWithTheCauseWhoseRemovalHelps(String opening, GpuStory story) throws IOException {
    assertThat(GpuOutcome.of(story, "30m", folder).message("me")).contains(opening);
  }

  static Stream<Arguments> jobsOfAnOwner() {
    return Stream.of(Arguments.of(me(0).claim("t"), 4), Arguments.of(me(8).limit("rdma/hca: 1"), 4), Arguments.of(me(8).gang(2), 4),
        Arguments.of(me(8).spec(BESIDE_CACHE), 0));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("jobsOfAnOwner")
  void aJobTakesNoShareFromOthersIfNoPodCouldHelpIt(Work job, int ofSecondTeam) throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().template("t", model("other", 8)).queue("a", 8).queue("b", 0).queue("c", 0).at("0s", job)
        .at("1m", deployment("x", "b", 1).pods(8)).at("10m", deployment("z", "c", 1).pods(8));

    assertThat(GpuOutcome.of(story, "20m", folder).starts("z")).hasSize(ofSecondTeam);
  }

  private GpuOutcome besideDaemonSet(String labels) throws IOException {
    GpuStory story = nodes(1).queue("a", 8).queue("b", 0).add("""
        {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, template: {
         metadata: {labels: {app: x, %s}}, spec: {schedulerName: berth, priorityClassName: best-effort,
         containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}""".formatted(labels));
    return GpuOutcome.of(story.at("10m", me(8)), "12m", folder);
  }

  @Test
  void aDaemonSetMakesItsNodeSmallerUnlessItMayBeEvicted() throws IOException {
    assertThat(besideDaemonSet("").message("me")).contains("the largest node that it may use has 7");
    assertThat(besideDaemonSet("kai.scheduler/queue: b").starts("me")).containsExactly(10);
  }

  static Stream<Arguments> repairs() {
    return Stream.of(
        Arguments.of(me(8).spec("nodeSelector: {disk: ssd}"), "patch: node/n0, with: {metadata: {labels: {disk: ssd}}}"),
        Arguments.of(me(0).claim("t"), "create: [{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpus}, spec: {}}]"),
        Arguments.of(me(8).claim("nic"), """
            create: [{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: nic}, spec: {driver: nic.example.com,
              nodeName: n0, pool: {name: nic, generation: 1, resourceSliceCount: 1}, devices: [{name: nic}]}}]"""),
        Arguments.of(me(8).spec("volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"), """
            create: [{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
              spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"""));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("repairs")
  void aHopelessJobReclaimsAsSoonAsItsNodeClassDeviceOrVolumeIsThere(Work job, String repair) throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().template("t", "deviceClassName: gpus, count: 8")
        .template("nic", "deviceClassName: gpu, selectors: [{cel: {expression: 'device.driver == \"nic.example.com\"'}}]")
        .add(DISKS)
        .queue("a", 9).queue("b", 0).at("0s", job("x", "b", 8).cpus(64)).at("10m", job).step("11m", repair);

    GpuOutcome outcome = GpuOutcome.of(story, "13m", folder);

    assertThat(outcome.minutes("preempted", "x")).containsExactly(11);
    assertThat(outcome.starts("me")).containsExactly(11);
  }
}
