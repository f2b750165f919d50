package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Warnings and advice about GPUs are true: following the advice helps, and a correct cluster gets no warning. */
@Tag("queues")
class GpuAdviceTest {
  private static final String KAI = "../examples/config/kai.yaml";

  private static String node(String name, String gpus) {
    return "{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: 64, memory: 512Gi, %s}}}".formatted(name, gpus);
  }

  private static String queue(String name, String parent, int quota, int limit) {
    return """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s}, spec: {parentQueue: '%s', resources: {
          cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: %d, overQuotaWeight: 1}}}}"""
        .formatted(name, parent, quota, limit);
  }

  private static String pod(String name, String labels, int gpus, String node) {
    return """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {%s}},
         spec: {schedulerName: kai-scheduler, nodeName: '%s', containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: %d}}}]}}"""
        .formatted(name, labels, node, gpus);
  }

  /** Returns a full node of three teams, and a pending pod of team 0. */
  private static Sample teams(int[] quotas, int[] used, int demand) {
    Sample cluster = new Sample().add(node("n1", "nvidia.com/gpu: " + (used[0] + used[1] + used[2])));
    for (int team = 0; team < quotas.length; team++) {
      cluster.add(queue("t" + team, "", quotas[team], -1));
      for (int i = 0; i < used[team]; i++) {
        cluster.add(pod("t" + team + "-" + i, "kai.scheduler/queue: t" + team, 1, "n1"));
      }
    }
    return cluster.add(pod("new", "kai.scheduler/queue: t0", demand, ""));
  }

  /** Returns the message of the pod {@code new}; empty if it runs. */
  private static String messageOfNew(Sample cluster) {
    JsonNode pending = JsonMapper.shared().readTree(cluster.simulate("--config", KAI, "-o", "json").out()).get("pending");
    return pending.valueStream().filter(pod -> pod.get("pod").asString().equals("new")).map(pod -> pod.get("message").asString())
        .findFirst().orElse("");
  }

  @Tag("slow")
  @Test
  void aHigherQuotaIsAdvisedExactlyIfItStartsTheJob() {
    int advised = 0;
    int withheld = 0;
    for (int seed = 0; seed < 40; seed++) {
      var random = new Random(seed * 7919L);
      int[] used = {1 + random.nextInt(4), 1 + random.nextInt(5), 1 + random.nextInt(3)};
      int[] quotas = {used[0] - random.nextInt(2), random.nextInt(7), random.nextInt(5)};
      int demand = 1 + random.nextInt(3);
      String message = messageOfNew(teams(quotas, used, demand));
      if (message.contains("cannot reclaim; wait")) {
        quotas[0] = used[0] + demand;
        boolean helps = messageOfNew(teams(quotas, used, demand)).isEmpty();
        assertThat(message.contains("raise the quota")).as("seed " + seed + ": " + message).isEqualTo(helps);
        advised += helps ? 1 : 0;
        withheld += helps ? 0 : 1;
      }
    }
    assertThat(Math.min(advised, withheld)).isGreaterThan(3);
  }

  @Test
  void theAdviceNamesADepartmentWhoseQuotaMustRiseToo() {
    Sample cluster = new Sample().add(node("n1", "nvidia.com/gpu: 4")).add(queue("lab", "", 2, -1)).add(queue("a", "lab", 2, -1))
        .add(queue("b", "", 0, -1).replace("overQuotaWeight: 1", "overQuotaWeight: 100"))
        .add(pod("a-0", "kai.scheduler/queue: a", 2, "n1")).add(pod("b-0", "kai.scheduler/queue: b", 2, "n1"))
        .add(pod("new", "kai.scheduler/queue: a", 2, ""));

    assertThat(messageOfNew(cluster)).contains("raise the quota of queues a, lab.");
  }

  @Test
  void theExampleForKaiKeepsPodsWithoutALabelWithinTheDefaultQueue() {
    Sample cluster = new Sample().add(node("n1", "nvidia.com/gpu: 8")).add(queue("default-queue", "", 0, 2))
        .add(pod("p1", "", 1, "")).add(pod("p2", "", 1, "")).add(pod("p3", "", 1, ""));

    assertThat(cluster.simulate("--config", KAI).out()).contains("2 placed, 1 pending");
  }

  @Test
  void aJobThatIsPassedOverForAnUnusedReservationPodNamesIt() {
    Sample cluster = new Sample().add(node("n1", "nvidia.com/gpu: 8")).add(queue("default-queue", "", 8, -1)).add(pod("new", "", 8, ""))
        .add(pod("gpu-reservation-1", "app: kai-resource-reservation, runai-gpu-group: g", 1, "n1").replace("kai-scheduler", "other"));

    Ran ran = cluster.simulate("--config", KAI, "--until=20m");
    assertThat(ran.out()).contains("The job is passed over",
        "KAI's reservation pod default/gpu-reservation-1 keeps a GPU that no fraction");
    assertThat(ran.err()).containsOnlyOnce("KAI's reservation pod default/gpu-reservation-1 keeps a GPU of node n1");
  }

  @Test
  void aRunWithoutAnEndWaitsForThePodGrouperAndForTheWarningOfAReservationPod() {
    String owner = "ownerReferences: [{apiVersion: example.com/v1, kind: Simulation, name: wind, uid: u, controller: true}], labels:";
    Sample cluster = new Sample().add(node("n1", "nvidia.com/gpu: 8")).add(queue("default-queue", "", 8, -1));
    String reservation = pod("gpu-reservation-1", "app: kai-resource-reservation", 1, "n1").replace("kai-scheduler", "other");

    assertThat(new Sample().add(cluster.toString()).add(reservation).simulate("--config", KAI).err()).contains("keeps a GPU of node n1");
    assertThat(cluster.add(pod("wind-0", "", 1, "").replace("labels:", owner)).simulate("--config", KAI).out())
        .contains("1 placed, 0 pending", "its pods got no PodGroup within a minute");
  }

  @ParameterizedTest
  @CsvSource({
    "nvidia.com/gpu: 8,gpu.nvidia.com,true", "nvidia.com/mig-1g.10gb: 7,gpu.nvidia.com,true", "amd.com/gpu: 8,gpu.amd.com,true",
    "nvidia.com/gpu: 0,gpu.nvidia.com,false", "amd.com/gpu: 8,gpu.nvidia.com,false", "nvidia.com/gpu: 8,compute-domain.nvidia.com,false"})
  void gpusOfADevicePluginAndOfItsVendorsDriverGetAWarning(String allocatable, String driver, boolean warns) {
    Sample cluster = new Sample().add(node("n1", allocatable)).add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s},
         spec: {driver: %s, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: a}]}}"""
        .formatted(driver));

    assertThat(cluster.simulate().err().contains("node n1 offers GPUs both as")).isEqualTo(warns);
  }
}
