package io.berth.app.internal.simulate.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Everyday events in {@code berth simulate}, with real controllers and the configuration for GPU clusters. */
final class QuotaCasesTest {
  private static final String CONFIG = "../examples/config/gpu-cluster.yaml";
  private static final String DRA_NODE = """
      {apiVersion: v1, kind: Node, metadata: {name: g}, status: {allocatable: {cpu: 64, pods: 110}}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: nvidia.com/gpu}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: g}, spec: {driver: gpu.nvidia.com, nodeName: g,
       pool: {name: g, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}, {name: c}, {name: d}]}}""";

  @TempDir private Path folder;

  private static String node(String name, int gpus, String model) {
    return """
        {apiVersion: v1, kind: Node, metadata: {name: %s, labels: {nvidia.com/gpu.product: %s}},
         status: {allocatable: {cpu: 64, pods: 110, nvidia.com/gpu: %d}}}""".formatted(name, model, gpus);
  }

  private static String queue(String name, int quota, int limit) {
    return """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s},
         spec: {resources: {gpu: {quota: %d, limit: %d, overQuotaWeight: 1}}}}""".formatted(name, quota, limit);
  }

  private static String job(String name, String queue, int pods, int gpus, int minimum, String priorityClass) {
    return """
        {apiVersion: batch/v1, kind: Job, metadata: {name: %s, labels: {kai.scheduler/queue: %s},
         annotations: {kai.scheduler/batch-min-member: '%d'}}, spec: {parallelism: %d, backoffLimit: 100, template: {spec: {
         schedulerName: berth, priorityClassName: '%s', restartPolicy: Never,
         containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: %d}}}]}}}}"""
        .formatted(name, queue, minimum, pods, priorityClass, gpus);
  }

  private JsonNode simulate(List<String> cluster, String script, String later) throws IOException {
    Path applied = Files.writeString(folder.resolve("later.yaml"), later);
    Path steps = Files.writeString(folder.resolve("script.yaml"), script.replace("LATER", applied.toString()));
    Ran ran = Ran.withStdin(String.join("\n---\n", cluster), "simulate", "-", "--config", CONFIG, "--script", steps.toString(),
        "--feature-gates", "DRAPreemption=true", "--until", "1h", "-o", "json");
    assertThat(ran.status()).as(ran.err()).isIn(0, 4);
    return new JsonMapper().readTree(ran.out());
  }

  private static List<String> nodesOf(JsonNode report, String job) {
    return report.path("placements").valueStream().filter(placement -> placement.path("pod").asString().startsWith(job + "-"))
        .map(placement -> placement.path("node").asString()).toList();
  }

  @Test
  void theGpusOfADeletedQueueAreReclaimed() throws IOException {
    JsonNode report = simulate(List.of(node("g", 8, "A"), queue("old", 0, -1), queue("prod", 4, -1), job("fill", "old", 8, 1, 1, "")),
        "[{at: 1m, delete: queues.scheduling.run.ai/old}, {at: 2m, apply: LATER}]", job("infer", "prod", 2, 2, 1, ""));

    assertThat(nodesOf(report, "infer")).hasSize(2);
    assertThat(nodesOf(report, "fill")).hasSize(4);
    assertThat(report.path("queueWarnings").toString()).contains("does not exist, but pods still run in it");
  }

  @Test
  void aGangAtItsLimitStartsAgainAfterItsNodeIsLost() throws IOException {
    JsonNode report = simulate(List.of(node("g1", 8, "A"), queue("team", 8, 8), job("train", "team", 2, 4, 2, "")),
        "[{at: 30s, apply: LATER}, {at: 1m, lose: g1}]", node("g2", 8, "A"));

    assertThat(nodesOf(report, "train")).filteredOn("g2"::equals).hasSize(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void podsReclaimGpusThatADeviceClassServes(int minimum) throws IOException {
    JsonNode report = simulate(List.of(DRA_NODE, queue("guest", 0, -1), queue("owner", 2, -1), job("fill", "guest", 4, 1, 1, "")),
        "[{at: 1m, apply: LATER}]", job("mine", "owner", 2, 1, minimum, ""));

    assertThat(nodesOf(report, "mine")).hasSize(2);
    assertThat(nodesOf(report, "fill")).hasSize(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {-1, 4})
  void anUrgentGangPreemptsAndReclaimsTogether(int limit) throws IOException {
    JsonNode report = simulate(List.of(node("g1", 4, "A"), node("g2", 4, "A"), queue("ours", 4, limit), queue("theirs", 4, -1),
        "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}",
        job("sweep", "ours", 2, 1, 1, ""), job("borrow", "theirs", 6, 1, 1, "")),
        "[{at: 1m, apply: LATER}]", job("urgent", "ours", 4, 1, 4, "high"));

    assertThat(nodesOf(report, "urgent")).hasSize(4);
    assertThat(nodesOf(report, "sweep")).isEmpty();
    assertThat(nodesOf(report, "borrow")).hasSize(4);
  }

  @Test
  void mixedGpuModelsAreReportedOnce() throws IOException {
    JsonNode report = simulate(List.of(node("g1", 8, "H100"), node("g2", 8, "T4"), queue("a", 8, -1), queue("b", 8, -1)),
        "[{at: 1m, apply: LATER}]", job("train", "a", 1, 8, 1, ""));

    assertThat(report.path("queueWarnings")).singleElement().asString().contains("2 GPU models, which count as one resource");
  }
}
