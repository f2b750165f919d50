package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.OutputSchema;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A driver sets the same taint for each fault, without {@code timeAdded}. The API server dates each one anew. */
final class RepeatedDeviceTaintsTest {
  private static final String FAULT = "{key: xid, effect: NoExecute}";
  private static final String FOR_FIVE_MINUTES = "{operator: Exists, effect: NoExecute, tolerationSeconds: 300}";

  @TempDir private Path folder;

  @Test
  void aDeviceThatFailsAgainEvictsAgain() throws IOException {
    assertThat(minutesOfEvictions(1, "", taint(10, "n1", FAULT), taint(20, "n1", ""), taint(30, "n1", FAULT))).containsExactly(10, 30);
  }

  @Test
  void aTolerationStartsAnewWithTheNextFault() throws IOException {
    assertThat(minutesOfEvictions(1, FOR_FIVE_MINUTES, taint(10, "n1", FAULT), taint(12, "n1", ""), taint(30, "n1", FAULT)))
        .containsExactly(35);
  }

  @Test
  void aTolerationCountsFromTheFaultOfItsOwnDevice() throws IOException {
    assertThat(minutesOfEvictions(2, FOR_FIVE_MINUTES, taint(10, "n1", FAULT), taint(30, "n2", FAULT))).containsExactly(15, 35);
  }

  @Test
  void aTolerationAlsoRunsWhileTheDeviceIsFree() throws IOException {
    assertThat(minutesOfEvictions(1, FOR_FIVE_MINUTES, taint(1, "n1", FAULT))).containsExactly(6);
  }

  @Test
  void aRuleKeepsItsTimeWhenItSelectsMoreDevices() throws IOException {
    String steps = """
        - {at: 10m, create: {apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: r},
           spec: {deviceSelector: {driver: gpu.example.com, pool: n1}, taint: %s}}}
        - {at: 13m, patch: devicetaintrule/r, with: {spec: {deviceSelector: {pool: null}}}}
        """.formatted(FAULT);

    assertThat(minutesOfEvictions(2, FOR_FIVE_MINUTES, steps)).containsExactly(15, 15);
  }

  @Test
  void anEvictionIsInTheTimelineAndTheReportWithItsTaint() throws IOException {
    JsonNode report = simulate(1, "", taint(10, "n1", FAULT));

    assertThat(report.path("timeline").valueStream().filter(event -> event.path("what").asString().equals("evictedByTaint")))
        .singleElement().asString().contains("is evicted because device n1/g has the NoExecute taint ");
    assertThat(report.at("/evictedByTaints/0/atSeconds").asInt()).isEqualTo(600);
    assertThat(OutputSchema.compile(OutputSchema.published()).validate(report)).isEmpty();
  }

  private static String taint(int minute, String node, String taint) {
    return "- {at: %sm, patch: resourceslice/%s, with: {spec: {devices: [{name: g, taints: [%s]}]}}}".formatted(minute, node, taint);
  }

  /** Each node has one device, and a service takes them all in minute 3. */
  private JsonNode simulate(int nodes, String toleration, String... steps) throws IOException {
    var cluster = new StringBuilder("""
        ---
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
         spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, tolerations: [%s]}}]}}}}
        """.formatted(toleration));
    for (int i = 1; i <= nodes; i++) {
      cluster.append("""
          ---
          {apiVersion: v1, kind: Node, metadata: {name: NODE}, status: {allocatable: {cpu: 8}}}
          ---
          {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: NODE}, spec: {driver: gpu.example.com, nodeName: NODE,
           pool: {name: NODE, generation: 1, resourceSliceCount: 1}, devices: [{name: g}]}}
          """.replace("NODE", "n" + i));
    }
    Path script = Files.writeString(folder.resolve("script.yaml"), """
        - at: 3m
          create: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %s, selector: {matchLabels: {app: web}},
            template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: x}],
            resourceClaims: [{name: g, resourceClaimTemplateName: gpu}]}}}}
        """.formatted(nodes) + String.join("\n", steps));

    Ran ran = Ran.withStdin(cluster.toString(), "simulate", "-", "--script", script.toString(), "--until=1h", "--timeline", "-o", "json");

    assertThat(ran.status()).as(ran.err()).isZero();
    return new ObjectMapper().readTree(ran.out());
  }

  private List<Integer> minutesOfEvictions(int nodes, String toleration, String... steps) throws IOException {
    List<Integer> minutes = new ArrayList<>();
    for (JsonNode event : simulate(nodes, toleration, steps).path("timeline")) {
      if (event.path("what").asString().equals("gone")) {
        minutes.add(event.path("seconds").asInt() / 60);
      }
    }
    return minutes;
  }
}
