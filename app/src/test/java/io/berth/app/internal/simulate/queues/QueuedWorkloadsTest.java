package io.berth.app.internal.simulate.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Queues with the workloads, devices and resizes that users have, through the commands. */
@Tag("resize")
final class QueuedWorkloadsTest {
  private static final String QUEUES = "../examples/config/queues.yaml";
  private static final String FAIR_SHARE = "../examples/config/fair-share.yaml";
  private static final String TEAM = "../examples/manifests/team-limit/";
  private static final String DEVICES = """
      {apiVersion: v1, kind: Node, metadata: {name: g1}, status: {allocatable: {cpu: 32, pods: 110}}}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: g2}, status: {allocatable: {cpu: 32, pods: 110}}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: g1}, spec: {driver: gpu.example.com, nodeName: g1,
       pool: {name: g1, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}, {name: c}, {name: d}]}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: g2}, spec: {driver: gpu.example.com, nodeName: g2,
       pool: {name: g2, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}]}}
      ---
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {resources: {gpu: {quota: 0, limit: LIMIT}}}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: named}, spec: {devices: {requests: [{name: r, REQUEST}]}}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: each},
       spec: {spec: {devices: {requests: [{name: r, REQUEST}]}}}}
      ---
      {apiVersion: batch/v1, kind: Job, metadata: {name: j, labels: {kai.scheduler/queue: q}}, spec: {parallelism: 3, template: {spec: {
       schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}], resourceClaims: [{name: g, CLAIM}]}}}}
      """;

  @TempDir private Path folder;

  private static String input(String name) throws IOException {
    return Files.readString(Cases.folder(name).resolve("in.yaml"));
  }

  private static JsonNode json(String input, String command, String... more) {
    Ran ran = Ran.withStdin(input, Stream.concat(Stream.of(command, "-", "-o", "json"), Stream.of(more)).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return new JsonMapper().readTree(ran.out());
  }

  private static List<String> nodes(JsonNode report) {
    return report.get("placements").findValuesAsString("node");
  }

  private static String team() throws IOException {
    var text = new StringJoiner("---\n");
    for (String file : List.of("node.yaml", "queue.yaml", "workloads.yaml")) {
      text.add(Files.readString(Path.of(TEAM + file)));
    }
    return text.toString();
  }

  private String config(String args) throws IOException {
    return Files.writeString(folder.resolve("config.yaml"), """
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: kai-scheduler,
         plugins: {multiPoint: {enabled: [{name: QueueCapacity}]}}, pluginConfig: [{name: QueueCapacity, args: {%s}}]}]}
        """.formatted(args)).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue-label-on-workload", "kai-priority-of-workload"})
  void aWorkloadsLabelAndDefaultClassHoldItsPods(String name) throws IOException {
    assertThat(json(input(name), "queues").at("/queues/0/gpu/allocatedAfterwards").asString()).isEqualTo("2");
    assertThat(json(input(name), "simulate", "--config", QUEUES).get("pending").toString()).contains("queue team over its GPU")
        .doesNotContain("waiting for the labels");
  }

  @Test
  void explainNamesTheOriginOfEachValue() throws IOException {
    String[] options = {"--config", QUEUES, "--explain", "deployment/model"};

    assertThat(json(input("kai-priority-of-workload"), "simulate", options).at("/explanations/0/job").toString()).contains(
        "team (label kai.scheduler/queue of the pod)", "125 (class inference, the default for kind Deployment)",
        "non-preemptible (the priority is at least 100)");
  }

  @Test
  void aCustomWorkloadGivesItsLabelAndIsNoDeployment() throws IOException {
    String input = input("kai-priority-of-workload").replaceFirst("(?s)apiVersion: apps/v1.*", """
        {apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: t, labels: {kai.scheduler/queue: team}},
         spec: {headGroupSpec: {template: {spec: {schedulerName: kai-scheduler, containers: [{name: c, image: i}]}}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: old, ownerReferences: [{apiVersion: ray.io/v1, kind: RayCluster, name: u,
         uid: u, controller: true}]}, spec: {schedulerName: kai-scheduler, containers: [{name: c, image: i}]}}
        ---
        {apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: u, uid: u, labels: {kai.scheduler/queue: team}},
         spec: {suspend: true, headGroupSpec: {template: {spec: {containers: [{name: c, image: i}]}}}}}
        """);

    assertThat(json(input, "simulate", "--config", QUEUES, "--explain", "raycluster/t", "--explain", "old").findValues("job").toString())
        .contains("queue of RayCluster t", "queue of RayCluster u", "leader").doesNotContain("inference");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      other | ''                 | 6 | 2 | the pods of Deployment default/web are charged to no queue
      other | defaultQueue: team | 4 | 0 | over its CPU limit
      other | requireQueue: true | 0 | 0 | add the label kai.scheduler/queue to Job train
      other | queueLabel: other  | 4 | 0 | over its CPU limit
      project | ''               | 4 | 0 | over its CPU limit
      """)
  void argumentsDecideOnWorkloadsWithoutKaisLabel(String label, String args, int placed, int warnings, String text) throws IOException {
    JsonNode report = json(team().replace("kai.scheduler/queue", label), "simulate", "--config", config(args));

    assertThat(nodes(report)).hasSize(placed);
    assertThat(report.get("queueWarnings")).hasSize(warnings);
    assertThat(report.toString()).contains(text);
  }

  @ParameterizedTest
  @CsvSource({"queueLabel: a b, invalid label key", "defaultQueue: Big, invalid queue name"})
  void invalidArgumentsAreRefused(String args, String message) throws IOException {
    Ran ran = Ran.berth("simulate", TEAM, "--config", config(args));

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains(message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      resourceClaimName: named        | exactly: {deviceClassName: gpu, count: 4}               | 0 | 0 | 0
      resourceClaimName: named        | exactly: {deviceClassName: gpu, count: 4}               | 4 | 3 | 4
      resourceClaimName: named        | exactly: {deviceClassName: gpu, allocationMode: All}    | 2 | 3 | 2
      resourceClaimTemplateName: each | exactly: {deviceClassName: gpu, allocationMode: All}    | 1 | 0 | 0
      resourceClaimTemplateName: each | exactly: {deviceClassName: gpu, allocationMode: All}    | 3 | 1 | 2
      resourceClaimTemplateName: each | exactly: {deviceClassName: gpu, allocationMode: All}    | 6 | 2 | 6
      resourceClaimTemplateName: each | firstAvailable: [{name: a, deviceClassName: gpu, count: 4}] | 3 | 0 | 0
      resourceClaimTemplateName: each | firstAvailable: [{name: a, deviceClassName: gpu}, {name: b, deviceClassName: gpu, count: 2}] |3|3|3
      """)
  void claimsAreChargedAsTheyAreAllocated(String claim, String request, String limit, int placed, String inUse) {
    JsonNode report = json(DEVICES.replace("CLAIM", claim).replace("REQUEST", request).replace("LIMIT", limit), "simulate",
        "--config", QUEUES);

    assertThat(nodes(report)).hasSize(placed);
    assertThat(report.at("/queues/0/gpu/allocated").asString()).isEqualTo(inUse);
  }

  @Test
  void allAndFirstAvailableDoNotPassAnAncestorsOrALeafsLimit() throws IOException {
    assertThat(nodes(json(input("gpu-limit-bypass"), "simulate", "--config", FAIR_SHARE))).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      gpu-memory: '6000'                                   | 2
      gpu-fraction: '0.25'                                 | 4
      gpu-memory: '17000'                                  | 0
      nvidia.com/container.main.gpu-memory.request: 6000Mi | 2
      nvidia.com/container.main.gpu-memory.limit: 9Gi      | 1
      gpu-fraction: '0.1', gpu-fraction-num-devices: '2'   | 0
      """)
  void fractionsNeedAGpuWithThatMuchLeft(String annotations, int placed) throws IOException {
    String input = input("gpu-fraction").replace("gpu-memory: '6000'", annotations);

    assertThat(nodes(json(input, "simulate", "--config", FAIR_SHARE))).isEqualTo(Collections.nCopies(placed, "g1"));
    assertThat(Ran.withStdin(input, "simulate", "-", "--scheduler-name", "kai-scheduler").err())
        .containsOnlyOnce("does not hand such a pod its device").contains("DRA", annotations.replaceFirst(":.*", ""));
  }

  @Test
  void aWholeGpuIsNotTakenFromFractions() throws IOException {
    String input = input("gpu-reservation").replace("nvidia.com/gpu: '2'", "nvidia.com/gpu: '3'").replace("'0.5'", "'0.6'")
        .replace("runai-gpu-group: group-1, kai", "kai").replaceFirst("(?s)apiVersion: v1\nkind: Pod.*?---\n", "");

    assertThat(json(input, "simulate", "--config", QUEUES).get("pending").toString()).contains("want", "no GPU with enough left");
  }

  @Test
  void reservationPodsDoNotShrinkTheTotal() throws IOException {
    assertThat(json(input("gpu-reservation"), "queues").get("queues").valueStream().map(queue -> queue.at("/gpu/fairShare").asString()))
        .containsExactly("1", "1");
  }

  @Test
  void theDefaultSchedulerRunsBesideFairShareAndKnowsNoQueues() throws IOException {
    String input = input("default-scheduler-beside").replace("system-node-critical", "high")
        + "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}";

    assertThat(json(input("default-scheduler-beside"), "queues").get("pending").toString()).doesNotContain("agent");
    assertThat(json(input, "queues").get("pending").toString()).doesNotContain("agent");
    assertThat(json(input, "simulate", "--config", FAIR_SHARE, "--scheduler-name", "default-scheduler").get("placements").toString())
        .contains("agent");
  }

  @Test
  void thePodGroupsClassDecidesPreemptionAndTheHeadIsReclaimedLast() throws IOException {
    assertThat(json(input("group-priority"), "simulate", "--config", FAIR_SHARE).get("preempted").findValuesAsString("pod"))
        .containsExactly("sweep");
    assertThat(json(input("reclaim-head"), "queues").get("reclaims").findValuesAsString("victim")).singleElement().asString()
        .contains("worker");
  }

  @Test
  void aPodAtItsQueuesLimitPreemptsALowerPriority() throws IOException {
    var result = json(input("limit-preemption"), "simulate", "--config", FAIR_SHARE);

    assertThat(result.get("preempted").findValuesAsString("pod")).containsExactly("sweep");
    assertThat(result.get("placements").findValuesAsString("pod")).containsExactly("notebook");
  }

  private static Ran resize(String input, String options) {
    return Ran.withStdin(input, ("resize check - " + options).split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      resize-passes-limit    | --pod train --requests cpu=16             | 4 | exceeds limit 4000m
      resize-passes-limit    | --pod train --requests cpu=4              | 0 | it grows by CPU 2
      resize-namespace-rules | --pod api --requests cpu=4 --limits cpu=4 | 4 | maximum cpu usage per Container is 2, but limit is 4
      resize-namespace-rules | --pod api --requests cpu=2                | 0 | it grows by CPU 1
      resize-unsupported-pod | --pod api --requests cpu=2                | 4 | windows pods cannot be resized
      """)
  void resizesAreCheckedAsOnACluster(String name, String options, int status, String message) throws IOException {
    Ran ran = resize(input(name), options);

    assertThat(ran.out()).contains(message);
    assertThat(ran.status()).isEqualTo(status);
  }

  @Test
  void aStaticPodAndAResourceQuotaRefuseAResize() throws IOException {
    String input = input("resize-passes-limit");
    String quota = input + "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {requests.cpu: %s}}}";

    assertThat(resize(quota.formatted(3), "--pod train --requests cpu=4").out()).contains("exceeded quota: q, requested: requests.cpu=2");
    assertThat(resize(quota.formatted(3), "--pod train --requests cpu=3").status()).isZero();
    assertThat(resize(quota.formatted(1), "--pod train --requests cpu=1500m").status()).as("a downsize over the quota").isZero();
    assertThat(resize(input.replace("  name: train\n", "  name: train\n  annotations: {kubernetes.io/config.mirror: x}\n"),
        "--pod train --requests cpu=3").out()).contains("static pods cannot be resized");
  }

  @Test
  void anAllowedResizeWithoutRoomOnTheNodeIsSaidToBeDeferred() {
    assertThat(Ran.berth("resize", "check", "../examples/manifests/queues", "--pod", "api", "--requests", "cpu=4").out())
        .contains("it will be deferred: node ml-1 has cpu 3 for a pod that needs 4");
    assertThat(Ran.berth("resize", "check", "../examples/manifests/queues", "--pod", "api", "--requests", "cpu=3").out())
        .doesNotContain("deferred");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      resize-bypass          | labelled | 12 | exceeds limit 2000m
      resize-bypass          | grouped  | 12 | exceeds limit 2000m
      resize-namespace-rules | api      | 1  | "allowed":true
      resize-unsupported-pod | api      | 2  | windows pods
      """)
  void aScriptsResizePassesTheSameChecks(String name, String pod, int cpu, String text) throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "- {at: 5s, resize: pod/" + pod + ", requests: {cpu: " + cpu + "}}");

    assertThat(json(input(name), "simulate", "--config", QUEUES, "--script", script.toString()).get("resizes").toString()).contains(text);
  }
}
