package io.berth.app.internal.simulate.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class QueuesCommandTest {
  private static final String EXAMPLE = "../examples/manifests/fair-share";

  @Test
  void jsonHasSharesAndReclaimsAlsoWithACapacityOnlyConfiguration() {
    Ran ran = Ran.berth("queues", EXAMPLE, "-o", "json", "--config", "../examples/config/queues.yaml");
    JsonNode report = new JsonMapper().readTree(ran.out());
    assertThat(report.at("/queues/1/gpu").toString().replace('"', '\''))
        .isEqualTo("{'weight':1.0,'quota':'4','fairShare':'6','allocated':'16','waiting':'0','allocatedAfterwards':'6'}");
    assertThat(report.get("reclaims").findValuesAsString("toQueue")).containsExactly("vision", "students", "vision");
  }

  @Test
  void withoutAConfigurationAGangIsPlacedWholeOrNotAtAll() {
    Ran ran = Ran.withStdin("""
        {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '4', pods: '10'}}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {cpu: {quota: -1, limit: -1}}}}
        ---
        {apiVersion: batch/v1, kind: Job,
          metadata: {name: train, labels: {kai.scheduler/queue: q}, annotations: {kai.scheduler/batch-min-member: '2'}},
          spec: {parallelism: 2, template: {spec: {schedulerName: kai-scheduler, restartPolicy: Never,
            containers: [{name: c, image: c, resources: {requests: {cpu: '3'}}}]}}}}
        """, "queues", "-", "-o", "json");

    assertThat(ran.err()).isEmpty();
    assertThat(new JsonMapper().readTree(ran.out()).at("/queues/0/cpu/allocatedAfterwards").asString()).isEqualTo("0m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"berth", "kai-scheduler", "default-scheduler"})
  void withoutAConfigurationThePodsOfEachUsualSchedulerCount(String scheduler) {
    Ran ran = Ran.withStdin("""
        {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '4', pods: '10'}}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {cpu: {quota: -1, limit: -1}}}}
        ---
        {apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: q}},
          spec: {template: {spec: {schedulerName: %s, restartPolicy: Never,
            containers: [{name: c, image: c, resources: {requests: {cpu: 1500m}}}]}}}}
        """.formatted(scheduler), "queues", "-", "-o", "json");

    assertThat(ran.err()).isEmpty();
    assertThat(new JsonMapper().readTree(ran.out()).at("/queues/0/cpu/allocatedAfterwards").asString()).isEqualTo("1500m");
  }

  @Test
  void theAnswerIsForThePresentAndCountsClaimsFromTemplates() {
    Ran ran = Ran.withStdin("""
        {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {nvidia.com/gpu: '1', pods: '10'}}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1}, spec: {driver: gpu.example.com, nodeName: n1,
          pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu.example.com}, spec: {}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: one},
          spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu.example.com}}]}}}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {gpu: {quota: -1, limit: -1}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: plain, labels: {kai.scheduler/queue: q}, annotations: {berth.io/simulated-run-time: 5m}},
          spec: {restartPolicy: Never, containers: [{name: c, image: c, resources: {limits: {nvidia.com/gpu: '1'}}}]}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: claiming, labels: {kai.scheduler/queue: q}},
          spec: {resourceClaims: [{name: gpu, resourceClaimTemplateName: one}], containers: [{name: c, image: c}]}}
        """, "queues", "-", "-o", "json");

    JsonNode gpus = new JsonMapper().readTree(ran.out()).at("/queues/0/gpu");
    assertThat(List.of("fairShare", "waiting", "allocatedAfterwards")).allSatisfy(
        field -> assertThat(gpus.get(field).asString()).as(field).isEqualTo("2"));
  }

  @Test
  void anInputWithoutQueuesIsRefusedWithAWayOut() {
    Ran ran = Ran.berth("queues", EXAMPLE + "/cluster.yaml");
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("no Queue", "kubectl get queues");
  }

  @ParameterizedTest
  @CsvSource({"visoin, table, does not exist", "visoin, json, does not exist", "company, table, use a leaf queue"})
  void podsOfAnUnusableQueueAreListedWithTheCause(String queue, String format, String cause) throws IOException {
    String cluster = Files.readString(Path.of(EXAMPLE, "cluster.yaml")).replace("queue: vision", "queue: " + queue);
    assertThat(Ran.withStdin(cluster, "queues", "-", EXAMPLE + "/queues.yaml", "-o", format).out()).contains("detect-1", cause);
  }

  @ParameterizedTest
  @CsvSource({"1h, 'queue research uses 16'", "3h, have not reached their reclaimMinRuntime",
    "130m, have not reached their reclaimMinRuntime", "soon, use a duration"})
  void minimumRunTimesAreMeasuredAgainstTheTimeOfTheDump(String minimum, String expected) throws IOException {
    String queues = Files.readString(Path.of(EXAMPLE, "queues.yaml")).replace("spec:", "spec:\n  reclaimMinRuntime: " + minimum);
    String cluster = Files.readString(Path.of(EXAMPLE, "cluster.yaml"))
        .replace("research}}", "research}}\nstatus: {startTime: '2030-01-01T10:00:00Z'}")
        .replace("name: thesis", "name: thesis, creationTimestamp: '2030-01-01T12:00:00Z'");
    assertThat(Ran.withStdin(queues + "---\n" + cluster, "queues", "-").out()).contains(expected);
  }

  @Test
  void timelineAndPageExplainOrderAndReclaim(@TempDir Path directory) throws IOException {
    Path page = directory.resolve("page.html");
    Ran ran = Ran.berth("simulate", EXAMPLE, "--config", "../examples/config/fair-share.yaml", "--timeline", "--html", page.toString());
    assertThat(List.of(ran.out(), Files.readString(page))).allSatisfy(text -> assertThat(text).contains(
        "queue vision goes before students: only vision stays within its quota",
        "for queue vision: queue research uses 16, over its GPU share of 6",
        "cannot reclaim: queue vision would exceed its fair share of GPU",
        "16 (share 6, quota 4, no limit)"));
  }

  @Test
  void aClaimedDeviceIsReclaimedWithOneEviction(@TempDir Path directory) throws IOException {
    String pod = """
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: NAME, labels: {kai.scheduler/queue: QUEUE}}, spec: {schedulerName: kai-scheduler,
          containers: [{name: c, image: i}], resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]}}
        """;
    String cluster = """
        ---
        {apiVersion: v1, kind: Node, metadata: {name: host}, status: {allocatable: {cpu: 8, memory: 8Gi, pods: 9}}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {driver: gpu.example.com, nodeName: host,
          pool: {name: host, generation: 1, resourceSliceCount: 1}, devices: [{name: d0}, {name: d1}]}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
          spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}}
        """ + (pod.replace("NAME", "s1") + pod.replace("NAME", "s2")).replace("QUEUE", "students");
    Path later = Files.writeString(directory.resolve("later.yaml"), pod.replace("NAME", "detect").replace("QUEUE", "vision"));
    Ran ran = Ran.withStdin(cluster, "simulate", "-", EXAMPLE + "/queues.yaml", "--config", "../examples/config/fair-share.yaml",
        "--apply", later.toString(), "--feature-gates", "DRAPreemption=true");
    assertThat(ran.out() + ran.err()).containsPattern("default +detect +host")
        .contains("queue students uses 2, over its GPU share of 1", "1 preempted");
  }

  @Test
  void simulateWithoutTheQueuePluginsSaysHowToEnableThem() {
    assertThat(Ran.berth("simulate", "../examples/manifests/fair-share").err())
        .contains("Queue is left out, because no profile enables QueueCapacity; enable it with --config, or use berth queues");
  }
}
