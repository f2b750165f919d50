package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import io.berth.app.internal.simulate.GpuInput.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose two GPUs are offered by a device plugin and by the DRA driver of the same vendor. */
@Tag("queues")
final class GpusOfferedTwiceScenarioTest {
  private static final String ONE = "example.com/gpu: 1";
  private static final String PACKING = "--config=../examples/config/gpu-packing.yaml";

  @TempDir
  Path folder;

  private static GpuInput cluster(int nodes) {
    GpuInput input = new GpuInput().nodes(nodes, "example.com/gpu: 2").deviceClass(GpuInput.DRIVER, "");
    for (int i = 0; i < nodes; i++) {
      input.slice("n" + i, GpuInput.DRIVER, 1, "devices: [{name: d0}, {name: d1}]");
    }
    return input;
  }

  private static GpuInput withQueue(int nodes) {
    return cluster(nodes).queue("q", "quota: -1, limit: -1");
  }

  private static GpuInput add(GpuInput input, String name, boolean byClaim) {
    return byClaim ? input.claiming(name, "count: 1", "") : input.pod(name, ONE, "");
  }

  @ParameterizedTest
  @CsvSource({"true, pods that use the DRA driver", "false, pods that use the device plugin"})
  void withQueuesThePodsOfANodeUseOneOffer(boolean firstByClaim, String reason) {
    GpuInput input = add(add(add(withQueue(1), "q-0", firstByClaim), "q-1", !firstByClaim), "q-2", firstByClaim);
    Outcome outcome = input.simulateQueues();

    assertThat(outcome.nodesOf("q-1")).isEmpty();
    assertThat(outcome.nodesOf("q-")).hasSize(2);
    assertThat(outcome.report().get("pending").toString()).contains(reason);
  }

  @Test
  void packingPutsTheTwoKindsOfPodsOnDifferentNodes() {
    Outcome outcome = cluster(2).pod("p0", ONE, "").claiming("p1", "count: 1", "").simulate(PACKING);

    assertThat(outcome.nodesOf("p")).containsExactlyInAnyOrder("n0", "n1");
  }

  @Test
  void thePlainProfileUsesBothOffers() {
    assertThat(cluster(1).pod("p0", ONE, "").claiming("p1", "count: 1", "").simulate().nodesOf("p")).containsExactly("n0", "n0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPodStartsWhenThePodOfTheOtherOfferHasGone(boolean firstByClaim) throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "[{at: 10s, delete: pod/p0}]");
    GpuInput input = add(add(cluster(1), "p0", firstByClaim), "p1", !firstByClaim);

    assertThat(input.simulate(PACKING, "--until=2m").nodesOf("p1")).isEmpty();
    assertThat(input.simulate(PACKING, "--until=2m", "--script=" + script).nodesOf("p1")).containsExactly("n0");
  }

  @Test
  void aPodKeepsItsGpuWhenItsDevicePluginStops() throws IOException {
    String stop = "{at: 10s, patch: node/n0, with: {status: {allocatable: {example.com/gpu: '0'}}}}";
    Path script = folder.resolve("script.yaml");
    GpuInput input = add(add(cluster(1), "p0", false), "p1", true);

    assertThat(input.simulate(PACKING, "--until=10m", "--script=" + Files.writeString(script, "[" + stop + "]")).nodesOf("p1")).isEmpty();
    Files.writeString(script, "[" + stop + ", {at: 20s, delete: pod/p0}]");
    assertThat(input.simulate(PACKING, "--until=2m", "--script=" + script).nodesOf("p1")).containsExactly("n0");
  }

  @Test
  void aNewSchedulerKnowsThatToo() throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"),
        "[{at: 10s, patch: node/n0, with: {status: {allocatable: {example.com/gpu: '0'}}}}]");
    System.setProperty("berth.internal.restarts", "20000");
    try {
      assertThat(add(add(cluster(1), "p0", false), "p1", true).simulate(PACKING, "--until=2m", "--script=" + script).nodesOf("p1"))
          .isEmpty();
    } finally {
      System.clearProperty("berth.internal.restarts");
    }
  }

  @Test
  void aNewSchedulerKnowsARemovedDriverByItsClaims() throws IOException {
    String removal = "{at: 10s, delete: resourceslice/s2}";
    Path script = folder.resolve("script.yaml");
    GpuInput input = add(add(cluster(1), "p0", true), "p1", false);
    System.setProperty("berth.internal.restarts", "20000");
    try {
      assertThat(input.simulate(PACKING, "--until=2m", "--script=" + Files.writeString(script, "[" + removal + "]")).nodesOf("p1"))
          .isEmpty();
      Files.writeString(script, "[" + removal + ", {at: 30s, delete: pod/p0}]");
      assertThat(input.simulate(PACKING, "--until=2m", "--script=" + script).nodesOf("p1")).containsExactly("n0");
    } finally {
      System.clearProperty("berth.internal.restarts");
    }
  }

  @Test
  void aDevicePluginThatReplacesTheDriverWaitsForTheDriversPods() throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"),
        "[{at: 10s, delete: resourceslice/s2}, {at: 20s, patch: node/n0, with: {status: {allocatable: {example.com/gpu: '2'}}}}]");
    GpuInput input = new GpuInput().nodes(1, "").deviceClass(GpuInput.DRIVER, "").slice("n0", GpuInput.DRIVER, 1, "devices: [{name: d0}]");

    assertThat(add(add(input, "p0", true), "p1", false).simulate(PACKING, "--until=2m", "--script=" + script).nodesOf("p1")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOwnerReclaimsTheNodeFromABorrowerOfTheOtherOffer(boolean ownerByClaim) {
    GpuInput input = cluster(1).queue("owner", "quota: 2, limit: -1").queue("other", "quota: 0, limit: -1");
    if (ownerByClaim) {
      input.pod("other-0", "example.com/gpu: 2", "nodeName: n0");
    } else {
      input.holdingMany("other-0", "n0", 0, 2);
    }
    Outcome outcome = add(input, "owner-0", ownerByClaim).simulateQueues();

    assertThat(outcome.nodesOf("owner-")).containsExactly("n0");
    assertThat(outcome.gpusInUse().get("other")).isZero();
  }

  @Test
  void aClaimWithAdministrativeAccessOrForAnotherDriverIsNoUseOfTheGpus() {
    GpuInput input = cluster(1).slice("n0", "net.example.com", 1, "devices: [{name: nic}]")
        .add("{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {resource.kubernetes.io/admin-access: 'true'}}}")
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: nics},"
            + " spec: {selectors: [{cel: {expression: \"device.driver == 'net.example.com'\"}}]}}")
        .add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: nic},"
            + " spec: {devices: {requests: [{name: r, exactly: {deviceClassName: nics}}]}}}")
        .pod("p0", ONE, "").pod("p1", "cpu: 1", "resourceClaims: [{name: r, resourceClaimName: nic}]")
        .claiming("p2", "adminAccess: true", "").pod("p3", ONE, "");

    assertThat(input.simulate(PACKING).nodesOf("p")).hasSize(4);
  }

  @Test
  void aClaimOfADeviceForAdministrationIsNoUseOfTheGpus() {
    GpuInput input = new GpuInput().nodes(1, "example.com/gpu: 2").deviceClass(GpuInput.DRIVER, "")
        .slice("n0", GpuInput.DRIVER, 1,
            "devices: [{name: d0, attributes: {type: {string: gpu}}}, {name: d1, attributes: {type: {string: admin}}}]")
        .pod("p0", ONE, "").claiming("p1", "selectors: [{cel: {expression: \"device.attributes['gpu.example.com'].type == 'admin'\"}}]", "")
        .pod("p2", ONE, "");

    assertThat(input.simulate(PACKING).nodesOf("p")).hasSize(3);
  }
}
