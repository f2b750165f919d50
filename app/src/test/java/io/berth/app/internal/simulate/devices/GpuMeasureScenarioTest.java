package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuInput.DRIVER;
import static io.berth.app.internal.simulate.GpuInput.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The charges of queues for GPUs, in the forms in which drivers publish them, and plans within node pools. */
@Tag("queues")
final class GpuMeasureScenarioTest {
  private static final String ONE_SLICE = "selectors: [{cel: {expression: \"device.attributes['gpu.example.com'].slices == 1\"}}]";

  private static final String EIGHT_SHARES_AND_OPTIONAL_MEMORY = "allowMultipleAllocations: true, capacity: {"
      + "memory: {value: 80Gi, requestPolicy: {default: 0, validRange: {min: 0}}},"
      + " shares: {value: 8, requestPolicy: {default: 1, validRange: {min: 1}}}}";
  private static final String ALL_MEMORY = "capacity: {requests: {memory: 80Gi}}";

  @TempDir private Path folder;

  private static GpuInput limitedTo(double gpus) {
    return new GpuInput().deviceClass(DRIVER, "extendedResourceName: example.com/card").queue("q",
        "quota: 0, overQuotaWeight: 1, limit: " + gpus);
  }

  private static GpuInput claims(GpuInput input, int count, String request) {
    for (int i = 0; i < count; i++) {
      input.claiming("q-" + i, request, "");
    }
    return input;
  }

  private static String shareable(String memory) {
    return "allowMultipleAllocations: true, capacity: {memory: {" + memory + "}}";
  }

  @ParameterizedTest
  @ValueSource(strings = {"nvidia.com/gpu.shared", "gpu.intel.com/xe", "gpu.intel.com/i915", "amd.com/cpx_nps4"})
  void theUsualResourcesCountInChargesAndTotals(String resource) {
    GpuInput.Outcome outcome = limitedTo(2).node("n0", resource + ": 8").pods("q-", 4, resource + ": 1", "").simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(2);
    assertThat(outcome.gpuShares().get("q")).isEqualByComparingTo("2");
  }

  @Test
  void resourcesForMemoryAndCoresDoNotCount() {
    String resources = "nvidia.com/gpumem: 100, nvidia.com/gpucores: 10, gpu.intel.com/millicores: 5";
    GpuInput.Outcome outcome = limitedTo(0).node("n0", resources).pod("q-0", resources, "").simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(1);
    assertThat(outcome.queueWarnings()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"0, 0", "1, 4", "1.5, 6"})
  void aPartitionCostsItsPartWhateverItsClassIsCalled(double limit, int placed) {
    GpuInput input = claims(limitedTo(limit).node("n0", "").partitions("n0", DRIVER, 2, 4), 8, ONE_SLICE);

    assertThat(input.simulateQueues().nodesOf("q-")).hasSize(placed);
  }

  @Test
  void fixedPartitionsOfOneParentAreOneGpu() {
    String devices =
        list(4, i -> "{name: d" + i + ", attributes: {parentUUID: {string: g" + i / 2 + "}}, capacity: {memory: {value: 40Gi}}}");
    GpuInput.Outcome outcome = claims(limitedTo(-1).node("n0", "").slice("n0", DRIVER, 1, "devices: " + devices), 6, "").simulateQueues();

    assertThat(outcome.gpusInUse().get("q")).isEqualByComparingTo("2");
    assertThat(outcome.gpuShares().get("q")).isEqualByComparingTo("2");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      value: 80Gi                                                                     | 5
      value: 80Gi, requestPolicy: {default: 80Gi, validValues: [20Gi, 80Gi]}          | 4
      value: 80Gi, requestPolicy: {default: 80Gi, validRange: {min: 0, step: 40Gi}}   | 2
      """)
  void aShareCostsWhatItsDeviceRoundsItUpTo(String memory, int placed) {
    GpuInput input = claims(limitedTo(1).deviceNode("n0", DRIVER, 2, shareable(memory)), 8, "capacity: {requests: {memory: 16Gi}}");

    assertThat(input.simulateQueues().nodesOf("q-")).hasSize(placed);
  }

  @Test
  void aShareGoesOnlyWhereItsPartIsWithinTheLimit() {
    GpuInput input =
        limitedTo(0.5).deviceNode("small", DRIVER, 4, shareable("value: 20Gi")).deviceNode("large", DRIVER, 1, shareable("value: 80Gi"));

    assertThat(claims(input, 3, "capacity: {requests: {memory: 20Gi}}").simulateQueues().nodesOf("q-")).containsExactly("large", "large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"example.com/card", "deviceclass.resource.kubernetes.io/devices"})
  void aResourceThatAClassProvidesCostsItsDevices(String resource) {
    GpuInput.Outcome outcome = limitedTo(2).deviceNode("n0", DRIVER, 4, "").pods("q-", 4, resource + ": 1", "").simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(2);
    assertThat(outcome.gpusInUse().get("q")).isEqualByComparingTo("2");
  }

  @Test
  void aPodThatNeedsTheDeviceOfAPodWithoutAQueueKeepsItsShareSinceThatPodMayEnd() {
    GpuInput input = limitedTo(-1).queue("r", "quota: 0, overQuotaWeight: 1, limit: -1").deviceNode("n0", DRIVER, 4, "")
        .holding("unqueued", "n0", "d0", "", "").claiming("r-0", "count: 4", "");

    assertThat(claims(input, 3, "").simulateQueues().gpuShares()).containsEntry("r", BigDecimal.ONE).containsEntry("q", new BigDecimal(2));
  }

  @Test
  void aQuotaOfOneGpuReclaimsFourQuarters() {
    String quarter = "capacity: {requests: {memory: 20Gi}}";
    GpuInput input = new GpuInput().deviceClass(DRIVER, "").deviceNode("n0", DRIVER, 2, shareable("value: 80Gi"))
        .queue("q", "quota: 1, limit: -1").queue("r", "quota: 1, limit: -1");
    for (int i = 0; i < 8; i++) {
      input.holding("r-" + i, "n0", "d" + i / 4, quarter,
          "shareID: 00000000-0000-0000-0000-00000000000" + i + ", consumedCapacity: {memory: 20Gi}");
    }
    GpuInput.Outcome outcome = claims(input, 4, quarter).simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(4);
    assertThat(outcome.gpusInUse()).containsEntry("q", BigDecimal.ONE).containsEntry("r", BigDecimal.ONE);
  }

  private Path withExtraResources(String list) throws IOException {
    return Files.writeString(folder.resolve("config.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
          - schedulerName: berth
            plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: FairShare}], disabled: [{name: PrioritySort}]}}
            pluginConfig: [{name: QueueCapacity, args: {extraResources: %s}}]
        """.formatted(list));
  }

  @Test
  void tpusRunBesideAGpuLimitOfZeroOnlyWithAnEmptyListOfExtraResources() throws IOException {
    GpuInput input = limitedTo(0).nodes(1, "google.com/tpu: 4").pods("q-", 4, "google.com/tpu: 1", "");

    assertThat(input.simulateQueues().report().get("pending").toString()).contains("q-3", "raise spec.resources.gpu.limit");
    assertThat(input.simulateQueues(withExtraResources("[]")).nodesOf("q-")).hasSize(4);
  }

  @Test
  void anUnknownAcceleratorGetsOneWarningUntilItIsNamed() throws IOException {
    GpuInput input = limitedTo(2).queue("r", "quota: 0").nodes(2, "example.com/npu: 4").pods("q-", 4, "example.com/npu: 1", "");
    assertThat(input.simulateQueues().queueWarnings()).singleElement().asString().contains("example.com/npu", "extraResources");

    GpuInput.Outcome named = input.simulateQueues(withExtraResources("[example.com/npu]"));
    assertThat(named.nodesOf("q-")).hasSize(2);
    assertThat(named.gpuShares().get("q")).isEqualByComparingTo("2");
    assertThat(named.queueWarnings()).isEmpty();
  }

  @Test
  void aPlanMovesPodsOnlyWithinTheirNodePool() {
    GpuInput input = new GpuInput()
        .add("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q, labels: {kai.scheduler/node-pool: own}},"
            + " spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}")
        .node("another", "nvidia.com/gpu: 8");
    for (String node : List.of("n0", "n1")) {
      input.add("{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kai.scheduler/node-pool: own}},"
          + " status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 2}}}", node);
      input.add("{apiVersion: v1, kind: Pod, metadata: {name: on-%s, labels: {app: %1$s, kai.scheduler/queue: q},"
          + " ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %1$s, uid: %1$s, controller: true}]},"
          + " spec: {schedulerName: berth, nodeName: %1$s, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 1}}}]}}",
          node);
    }
    input.add("{apiVersion: v1, kind: Pod, metadata: {name: large, labels: {kai.scheduler/queue: q}},"
        + " spec: {schedulerName: berth, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 2}}}]}}");
    GpuInput.Outcome outcome = input.simulate("--config=" + GpuInput.GPU_CLUSTER, "--opsche=periodic", "--until=20m");

    assertThat(outcome.nodesOf("large")).hasSize(1);
    assertThat(outcome.nodesOf("")).doesNotContain("another");
  }

  @Test
  void theReportShowsPartitionedGpusAsFullWhenTheyAre() {
    GpuInput input = new GpuInput().deviceClass(DRIVER, "").node("n0", "").partitions("n0", DRIVER, 2, 4);

    assertThat(claims(input, 8, ONE_SLICE).run().out()).containsPattern("gpu.example.com +2 GPUs +0 \\(0%\\) +2 \\(100%\\)");
  }

  @ParameterizedTest
  @CsvSource({"amdgpu-partition, amdgpu-partition, 2", "gpu, vfio, 1"})
  void devicesAtOnePciAddressAreOneGpu(String type, String otherType, int placed) {
    String devices =
        "devices: " + list(4, i -> "{name: d%d, attributes: {type: {string: %s}, resource.kubernetes.io/pciBusID: {string: b%d}}}"
            .formatted(i, i % 2 == 0 ? type : otherType, i / 2));
    GpuInput input = claims(limitedTo(1).node("n0", "").slice("n0", DRIVER, 1, devices), 4, "");

    assertThat(input.simulateQueues().nodesOf("q-")).hasSize(placed);
    assertThat(input.run().out()).containsPattern("gpu.example.com +2 GPUs");
  }

  @Test
  void sharesThatFillAGpuCostOneAlthoughTheyTakeNoMemory() {
    String device = "allowMultipleAllocations: true, capacity: {memory: {value: 80Gi, requestPolicy: {default: 0, validRange: {min: 0}}},"
        + " shares: {value: 4, requestPolicy: {default: 1, validRange: {min: 1}}}}";

    assertThat(claims(limitedTo(1).deviceNode("n0", DRIVER, 2, device), 8, "").simulateQueues().nodesOf("q-")).hasSize(4);
  }

  @Test
  void aLimitOfOneGpuAdmitsOneShareWithAllOfItsMemory() {
    GpuInput input = claims(limitedTo(1).deviceNode("n0", DRIVER, 4, EIGHT_SHARES_AND_OPTIONAL_MEMORY), 4, ALL_MEMORY);

    assertThat(input.simulateQueues().nodesOf("q-")).hasSize(1);
  }

  private static GpuInput holdingAllMemoryOf(int gpus, GpuInput input) {
    input.deviceNode("n0", DRIVER, gpus, EIGHT_SHARES_AND_OPTIONAL_MEMORY);
    for (int i = 0; i < gpus; i++) {
      input.holding("q-" + i, "n0", "d" + i, ALL_MEMORY,
          "shareID: 00000000-0000-0000-0000-00000000000" + i + ", consumedCapacity: {memory: 80Gi, shares: 1}");
    }
    return input;
  }

  @Test
  void aQuotaReclaimsTheMemoryThatSharesHaveBorrowed() {
    GpuInput input = holdingAllMemoryOf(4, limitedTo(-1).queue("r", "quota: 3, limit: -1"));
    GpuInput.Outcome outcome = input.claiming("r-0", "capacity: {requests: {memory: 40Gi}}", "").simulateQueues();

    assertThat(outcome.nodesOf("r-")).hasSize(1);
    assertThat(outcome.gpusInUse()).containsEntry("q", new BigDecimal(3)).containsEntry("r", new BigDecimal("0.5"));
  }

  @Test
  void aReclaimCountsTheSharesThatAreLeftBesideOneWithAllMemory() {
    GpuInput input = holdingAllMemoryOf(2, limitedTo(-1).queue("r", "quota: 2, limit: -1"));
    input.add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {queue: r, minMember: 3}}")
        .add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t},"
            + " spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: devices, capacity: {requests: {shares: 4}}}}]}}}}");
    for (int i = 0; i < 3; i++) {
      input.add("{apiVersion: v1, kind: Pod, metadata: {name: r-%d, annotations: {pod-group-name: g}}, spec: {schedulerName: berth,"
          + " containers: [{name: c, image: i}], resourceClaims: [{name: r, resourceClaimTemplateName: t}]}}", i);
    }
    GpuInput.Outcome outcome = input.simulateQueues();

    assertThat(outcome.nodesOf("r-")).hasSize(3);
    assertThat(outcome.report().get("evictions")).hasSize(1);
  }

  @Test
  void aMessageCountsTheRoomThatSharesHoldAndNotTheirCharges() {
    GpuInput input = holdingAllMemoryOf(1, limitedTo(-1)).claiming("q-new", "capacity: {requests: {shares: 8}}", "");

    assertThat(input.simulateQueues().report().get("pending").toString()).contains("its nodes have 0.875");
  }

  @Test
  void aShareWithoutAQueueTakesOnlyWhatItHoldsFromTheFairShares() {
    GpuInput input = holdingAllMemoryOf(1, new GpuInput().deviceClass(DRIVER, "")).queue("r", "quota: 0, overQuotaWeight: 1, limit: -1")
        .claiming("r-0", "capacity: {requests: {shares: 7}}", "");

    assertThat(input.simulateQueues().gpuShares().get("r")).isEqualByComparingTo("0.875");
  }

  @Test
  void aDeviceForAdministrationIsInNoShareAndCostsNothing() {
    String type = "selectors: [{cel: {expression: \"device.attributes['gpu.example.com'].type == '%s'\"}}]";
    GpuInput input = limitedTo(0).queue("r", "quota: 0, overQuotaWeight: 1, limit: -1").node("n0", "")
        .slice("n0", DRIVER, 1, "devices: [{name: d0, attributes: {type: {string: gpu}}}, {name: d1, attributes: {type: {string: admin}}}]")
        .claiming("q-0", type.formatted("admin"), "").claiming("r-0", type.formatted("gpu"), "").claiming("r-1", type.formatted("gpu"), "");
    GpuInput.Outcome outcome = input.simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(1);
    assertThat(outcome.gpuShares().get("r")).isEqualByComparingTo("1");
  }

  @ParameterizedTest
  @CsvSource({"example.com/gpu-nic-pair, 1", "example.com/nic, 0", "example.com/gpu-direct, 0"})
  void aDriverGetsAWarningIfItsClassNamesAnAccelerator(String resource, int warnings) throws IOException {
    GpuInput input = new GpuInput().deviceClass("pairs.example.com", "extendedResourceName: " + resource).queue("q", "quota: 0, limit: 2")
        .deviceNode("n0", "pairs.example.com", 4, "").pods("q-", 4, resource + ": 1", "");
    assertThat(input.simulateQueues().queueWarnings()).hasSize(warnings).allMatch(warning -> warning.contains("pairs.example.com"));

    GpuInput.Outcome named = input.simulateQueues(withExtraResources("[pairs.example.com]"));
    assertThat(named.nodesOf("q-")).hasSize(2);
    assertThat(named.queueWarnings()).isEmpty();
  }

  @Test
  void chipsThatShareACounterSetGetAWarningAndPartitionsNone() {
    GpuInput chips = limitedTo(2).node("n0", "").slice("n0", DRIVER, 2, "sharedCounters: [{name: trays, counters: {tray-0: {value: 8}}}]")
        .slice("n0", DRIVER, 2,
            "devices: " + list(8, i -> "{name: d" + i + ", consumesCounters: [{counterSet: trays, counters: {tray-0: {value: 1}}}]}"));
    GpuInput partitions = limitedTo(2).node("n0", "").partitions("n0", DRIVER, 2, 4);

    assertThat(claims(chips, 1, "").simulateQueues().queueWarnings()).singleElement().asString().contains(DRIVER, "several whole chips");
    assertThat(claims(partitions, 1, ONE_SLICE).simulateQueues().queueWarnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4, 0, 3, 3", "2, 8, 3, 2", "0, 8, 7, 1"})
  void aFallbackCostsOnlyOnNodesThatHaveIt(int large, int small, int limit, int placed) {
    GpuInput input = limitedTo(limit).deviceNode("large", DRIVER, large, "attributes: {slices: {int: 7}}")
        .deviceNode("small", DRIVER, small, "attributes: {slices: {int: 1}}")
        .add(
            "{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t},"
                + " spec: {spec: {devices: {requests: [{name: r,"
                + " firstAvailable: [{name: a, deviceClassName: devices, %s}, {name: b, deviceClassName: devices, count: 4, %s}]}]}}}}",
            ONE_SLICE.replace("== 1", "== 7"), ONE_SLICE)
        .pods("q-", 4, "cpu: 1", "resourceClaims: [{name: r, resourceClaimTemplateName: t}]");

    assertThat(input.simulateQueues().nodesOf("q-")).hasSize(placed);
  }

  @ParameterizedTest
  @CsvSource({"nvidia.com/a100, 2", "nvidia.com/TU104GL_Tesla_T4, 2", "amd.com/mi300x, 2", "google.com/tpu, 2", "habana.ai/gaudi, 2",
    "nvidia.com/sriov_p0, 4", "nvidia.com/hostdev, 4"})
  void aLimitAppliesToGpusThatAreNamedByModelAndToKnownAccelerators(String resource, int placed) {
    GpuInput.Outcome outcome = limitedTo(2).node("n0", resource + ": 8").pods("q-", 4, resource + ": 1", "").simulateQueues();

    assertThat(outcome.nodesOf("q-")).hasSize(placed);
    assertThat(outcome.queueWarnings()).isEmpty();
  }

  @Test
  void migSlicesBesideWholeGpusGetOneWarning() {
    GpuInput input = limitedTo(-1).queue("r", "quota: 0").node("n0", "nvidia.com/gpu: 6, nvidia.com/mig-1g.10gb: 14");

    assertThat(input.pod("q-0", "nvidia.com/gpu: 1", "").simulateQueues().queueWarnings()).singleElement().asString()
        .contains("nvidia.com/mig-1g.10gb", "weights");
  }

  @Test
  void claimsAndRequestsShareTheResourceQuotaOfTheirExtendedResource() {
    GpuInput input = new GpuInput().deviceClass(DRIVER, "extendedResourceName: example.com/card").deviceNode("n0", DRIVER, 8, "")
        .add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: cards}, spec: {hard: {requests.example.com/card: 3}}}")
        .add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t},"
            + " spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: devices}}]}}}}")
        .pod("request", "example.com/card: 1", "").pods("claim", 4, "cpu: 1", "resourceClaims: [{name: r, resourceClaimTemplateName: t}]");
    GpuInput.Outcome outcome = input.simulate();

    assertThat(outcome.nodesOf("request")).hasSize(1);
    assertThat(outcome.nodesOf("claim")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"amdgpu", "passthrough"})
  void aGpuThatIsListedWithAndWithoutAParentCountsOnce(String type) {
    String devices = "devices: " + list(48, i -> "{name: d%d, attributes: {type: {string: %s}, pciBusID: {string: b%d}%s}}"
        .formatted(i, type, i / 2, i % 2 == 0 ? "" : ", parentPciAddr: {string: p" + i + "}"));

    assertThat(new GpuInput().node("n0", "").slice("n0", DRIVER, 1, devices).run().out())
        .containsPattern("gpu.example.com +24 GPUs").contains("Devices\nAll 48 devices are free");
  }
}
