package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.whatif.result.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a script have the effects that they have on a cluster. */
class ScriptEffectsTest {
  private static final String NODE =
      "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '32', memory: 32Gi, pods: '110'}}}";
  private static final String GPU_CLASS = "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}";
  private static final String QUEUE = """
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team},
        spec: {resources: {cpu: {quota: 6000, limit: 6000}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}""";
  private static final String DATABASE = """
      {apiVersion: v1, kind: Pod, metadata: {name: db, labels: {kai.scheduler/queue: team}}, spec: {schedulerName: berth,
        resources: {requests: {cpu: '2'}}, containers: [{name: main, image: app, resources: {requests: {cpu: '1'}}}]}}""";
  private static final String WEB = """
      {apiVersion: v1, kind: Pod, metadata: {name: web},
        spec: {containers: [{name: main, image: app, resources: {limits: {cpu: '1'}}}],
          tolerations: [{key: gpu, operator: Exists}, {key: repair, operator: Exists, effect: NoExecute, tolerationSeconds: 60}]}}""";
  private static final String CLAIM = """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: gpu}, spec: {devices: {requests: [{name: gpu,
        exactly: {deviceClassName: gpu, tolerations: [{key: repair, operator: Exists, effect: NoExecute, tolerationSeconds: 600}]}}]}}}""";
  private static final String TRAINER = """
      {apiVersion: v1, kind: Pod, metadata: {name: train},
        spec: {containers: [{name: main, image: app}], resourceClaims: [{name: gpu, resourceClaimName: gpu}]}}""";

  @TempDir
  Path folder;

  private static WhatIf cluster(String... objects) {
    return WhatIf.ofText(NODE + "\n---\n" + String.join("\n---\n", objects));
  }

  private static String slice(String name, String owners) {
    return """
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %s, ownerReferences: [%s]},
          spec: {driver: gpu.example.com, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}}
        """.formatted(name, owners);
  }

  private static String rule(String effect) {
    return """
        {apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: repair},
          spec: {deviceSelector: {driver: gpu.example.com}, taint: {key: repair, effect: %s}}}""".formatted(effect);
  }

  private static String patchOfWeb(String name, String resources) {
    return "{at: 1m, patch: pod/web, with: {spec: {containers: [{name: %s, image: new, resources: {%s}}]}}}".formatted(name, resources);
  }

  private SimulationResult play(WhatIf cluster, String... steps) throws IOException {
    return cluster.withScript(Files.writeString(folder.resolve("script.yaml"), "[" + String.join(", ", steps) + "]")).run();
  }

  @ParameterizedTest
  @CsvSource({"6, allowed, 6", "12, refused, 2"})
  void aPatchOfPodLevelResourcesMeetsTheLimitOfItsQueue(int wanted, String verdict, int charged) throws IOException {
    WhatIf cluster = cluster(QUEUE, DATABASE).withConfiguration(Path.of("../../examples/config/gpu-cluster.yaml"));

    SimulationResult result = play(cluster, "{at: 1m, patch: pod/db, with: {spec: {resources: {requests: {cpu: '" + wanted + "'}}}}}");

    assertThat(result.toString()).containsPattern("1m +default/db +cpu " + wanted + " for the pod +" + verdict)
        .containsPattern("team +CPU +" + charged + " ");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      main  | limits: {cpu: '2'} | cpu 2 for main, cpu limit 2 for main +allowed
      main  | limits: {cpu: '4'} | exceeded quota
      main  |                    | the cpu limit cannot be removed
      other | limits: {cpu: '4'} | must keep its containers
      """)
  void aPatchOfAContainersResourcesMeetsTheChecksOfTheApiServer(String name, String resources, String expected) throws IOException {
    String quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: cpus}, spec: {hard: {requests.cpu: '3'}}}";

    assertThat(play(cluster(quota, WEB), patchOfWeb(name, resources == null ? "" : resources)).toString()).containsPattern(expected);
  }

  @Test
  void aPatchThatKeepsTheAmountsIsNoResize() throws IOException {
    assertThat(play(cluster(WEB), patchOfWeb("main", "limits: {cpu: 1000m}")).toString()).doesNotContain("Resizes")
        .containsPattern("cpu +32 .* 1 \\(3%\\)");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      None      | patch: devicetaintrule/repair, with: {spec: {taint: {effect: NoExecute}}}                                    | 30m
      None      | apply: RULE                                                                                                  | 30m
      None      | patch: devicetaintrule/repair, with: {spec: {taint: {effect: NoExecute, timeAdded: '2026-01-01T00:15:00Z'}}} | 25m
      NoExecute | patch: devicetaintrule/repair, with: {spec: {taint: {value: other}}}                                         | 25m
      """)
  void aTolerationCountsFromTheChangeOfARulesEffect(String first, String change, String evicted) throws IOException {
    String created = first.equals("None") ? "1m" : "15m";

    SimulationResult result = play(cluster(GPU_CLASS, slice("n1", ""), CLAIM, TRAINER),
        "{at: " + created + ", create: " + rule(first) + "}", "{at: 20m, " + change.replace("RULE", rule("NoExecute")) + "}");

    assertThat(result.toString())
        .contains("Evicted by taints\n" + evicted + ": device n1/gpu-0 has the NoExecute taint repair, which evicts default/train\n");
  }

  @Test
  void anEvictionNamesTheTaintOfTheNodeWhoseTolerationHasEnded() throws IOException {
    SimulationResult result = play(cluster(WEB, WEB.replace("name: web", "name: web2")),
        "{at: 1m, patch: node/n1, with: {spec: {taints: [{key: gpu, effect: NoExecute}, {key: repair, effect: NoExecute}]}}}");

    assertThat(result.toString()).contains("\n2m: node n1 has the NoExecute taint repair, which evicts default/web, default/web2\n");
    assertThat(result.toJson()).contains("\"evictedByTaints\"", "node n1 has the NoExecute taint repair");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{apiVersion: v1, kind: Node, name: n1, uid: first}"})
  void aNodeThatIsCreatedAgainHasOnlyItsNewSlice(String owners) throws IOException {
    SimulationResult result = play(cluster(GPU_CLASS, slice("old", owners), CLAIM), "{at: 1m, delete: node/n1}",
        "{at: 2m, create: [" + NODE + ", " + slice("new", "") + ", " + TRAINER + "]}");

    assertThat(result.placements()).hasSize(1);
  }

  @Test
  void aSliceWithAnotherOwnerOutlivesItsNode() throws IOException {
    String owner = "{apiVersion: apps/v1, kind: Deployment, name: fabric, uid: fabric}";

    SimulationResult result = play(cluster(GPU_CLASS, slice("old", owner), CLAIM), "{at: 1m, delete: node/n1}",
        "{at: 2m, create: [" + NODE + ", " + TRAINER + "]}");

    assertThat(result.placements()).hasSize(1);
  }

  @Test
  void aScriptIsToldOfTheSlicesThatHaveGoneWithTheirNode() throws IOException {
    SimulationResult result = play(cluster(GPU_CLASS, slice("old", "")), "{at: 1m, delete: node/n1}", "{at: 2m, create: " + NODE + "}",
        "{at: 3m, patch: resourceslice/old, with: {spec: {devices: []}}}");

    assertThat(result.warnings().toString()).contains("node n1 has no devices", "deleted with its node, so the step is skipped");
  }

  @Test
  void aScriptMayStillDeleteTheSliceOfADeletedNode() throws IOException {
    WhatIf cluster = cluster(GPU_CLASS, slice("old", ""));

    assertThat(play(cluster, "{at: 1m, delete: node/n1}", "{at: 1m, delete: resourceslice/old}").warnings()).isEmpty();
    assertThatThrownBy(() -> play(cluster, "{at: 1m, delete: node/n1}", "{at: 1m, delete: resourceslice/other}"))
        .isInstanceOf(InvalidInputException.class).hasMessageContaining("there is no");
  }
}
