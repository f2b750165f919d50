package io.berth.resize.queues;

import static io.berth.testkit.DeviceFixtures.DRIVER;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.device;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResultBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacityBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The GPUs that a queue is charged for DRA claims. The numbers are the examples of the reference for queues. */
@Tag("devices")
class DeviceChargesTest {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();

  private final QueueAccounting accounting = new QueueAccounting();

  @BeforeEach
  void createAQueueWithALimitOfOneGpu() {
    accounting.selectDevicesWith((selector, driver, device) -> true);
    put(KaiQueue.of("q", "").withLimit("gpu", 1), deviceClass("gpu"));
  }

  private void put(HasMetadata... objects) {
    Stream.of(objects).forEach(object -> accounting.put(object, RULE));
  }

  private static ResourceSlice shareableGpu(String node, String memory) {
    return slice(node, device("gpu-0").edit().withAllowMultipleAllocations(true)
        .addToCapacity("memory", new DeviceCapacityBuilder().withValue(new Quantity(memory)).build()).build());
  }

  private static ResourceClaim claimOfMemory(String name, String memory) {
    return claim(name, "gpu", 1).edit().editSpec().editDevices().editFirstRequest().editExactly()
        .withNewCapacity().addToRequests("memory", new Quantity(memory)).endCapacity()
        .endExactly().endRequest().endDevices().endSpec().build();
  }

  private static PodFixture user(String name, String claim) {
    return pod(name).label(JobRules.DEFAULT_QUEUE_LABEL, "q").claims(claim);
  }

  private static QueuePod pending(String name, String claim) {
    return QueuePod.of(user(name, claim).obj(), RULE);
  }

  private BigDecimal costOn(String node, String claim) {
    return accounting.demand(pending("p", claim), node).get(QueueResource.GPU);
  }

  @Test
  void anUnallocatedShareCostsItsPartOfTheGpusOfTheNode() {
    put(shareableGpu("large", "80Gi"), shareableGpu("small", "40Gi"), claimOfMemory("c", "20Gi"));

    assertThat(costOn("large", "c")).isEqualByComparingTo("0.25");
    assertThat(costOn("small", "c")).isEqualByComparingTo("0.5");
    assertThat(accounting.demandDependsOnNode(pending("p", "c"))).isTrue();
  }

  @Test
  void anAlternativeCostsNothingOnANodeThatHasTooFewDevicesForIt() {
    ResourceClaim either = claim("c", "gpu", 1).edit().editSpec().editDevices().editFirstRequest().withExactly(null)
        .addNewFirstAvailable().withName("three").withDeviceClassName("gpu").withCount(3L).endFirstAvailable()
        .addNewFirstAvailable().withName("one").withDeviceClassName("gpu").withCount(1L).endFirstAvailable()
        .endRequest().endDevices().endSpec().build();
    put(slice("small", "gpu-0", "gpu-1"), either);
    assertThat(accounting.demandDependsOnNode(pending("p", "c"))).isFalse();

    put(slice("large", "gpu-0", "gpu-1", "gpu-2"));
    assertThat(costOn("small", "c")).isEqualByComparingTo("1");
    assertThat(costOn("large", "c")).isEqualByComparingTo("3");
    assertThat(accounting.demandDependsOnNode(pending("p", "c"))).isTrue();
  }

  @Test
  void theCostFollowsTheSlicesThatArriveAndLeaveAfterTheClaim() {
    put(claimOfMemory("c", "20Gi"));
    assertThat(costOn("", "c")).as("by the name of the class").isEqualByComparingTo("1");

    put(shareableGpu("large", "80Gi"), shareableGpu("small", "40Gi"));
    assertThat(costOn("", "c")).as("the least of all nodes").isEqualByComparingTo("0.25");

    accounting.remove(shareableGpu("large", "80Gi"));
    assertThat(costOn("", "c")).isEqualByComparingTo("0.5");
  }

  @Test
  void aClaimMayTakeNoGpuWhileAnyDeviceOfAnotherDriverMatchesIt() {
    accounting.selectDevicesWith((selector, driver, device) -> !device.getName().equals("unsuitable"));
    ResourceSlice cards = slice("n2", "unsuitable", "suitable").edit().editSpec().withDriver("nic.example.com").endSpec().build();
    put(deviceClass("gpu").edit().editSpec().addNewSelector().withNewCel("suitable").endSelector().endSpec().build());
    put(slice("n1", "gpu-0"), claim("c", "gpu", 1), cards);
    assertThat(accounting.gpuUses(pending("p", "c"))).extracting(GpuUse::amount).containsExactly(0.0);

    accounting.remove(cards);
    assertThat(accounting.gpuUses(pending("p", "c"))).extracting(GpuUse::amount).containsExactly(1.0);
  }

  @Test
  void aClaimOfAnotherSizeEvaluatesNoSelectorForTheDevicesOfOtherDrivers() {
    List<String> asked = new ArrayList<>();
    accounting.selectDevicesWith((selector, driver, device) -> asked.add(device.getName()) && device.getName().startsWith("gpu"));
    put(deviceClass("gpu").edit().editSpec().addNewSelector().withNewCel("isGpu").endSelector().endSpec().build());
    put(slice("n2", "nic-0", "nic-1").edit().editSpec().withDriver("nic.example.com").endSpec().build(), claimOfMemory("c", "20Gi"));
    assertThat(asked).contains("nic-0", "nic-1");

    asked.clear();
    put(claimOfMemory("d", "40Gi"));
    assertThat(asked).isEmpty();
  }

  @Test
  void anAllocatedClaimThatTwoPodsOfAQueueShareCountsOnce() {
    ResourceClaim allocated = claimOfMemory("c", "20Gi").edit().withNewStatus().withNewAllocation().withNewDevices()
        .addNewResult().withRequest("r").withDriver(DRIVER).withPool("n1").withDevice("gpu-0").withShareID("share")
        .addToConsumedCapacity("memory", new Quantity("20Gi")).endResult().endDevices().endAllocation().endStatus().build();

    put(shareableGpu("n1", "80Gi"), allocated, user("a", "c").on("n1").obj(), user("b", "c").on("n1").obj());

    assertThat(accounting.tree().usage("q").allocated().get(QueueResource.GPU)).isEqualByComparingTo("0.25");

    accounting.remove(shareableGpu("n1", "80Gi"));
    assertThat(accounting.tree().usage("q").allocated().get(QueueResource.GPU)).as("without its slice").isEqualByComparingTo("0.25");
  }

  @Test
  void aShareWithAllMemoryAndHalfTheCoresCostsAWholeGpuButTakesLessRoom() {
    put(shareableGpu("n1", "80Gi").edit().editSpec().editFirstDevice()
        .addToCapacity("cores", new DeviceCapacityBuilder().withValue(new Quantity("100")).build()).endDevice().endSpec().build());
    var allocations = List.of(new AllocationResultBuilder().withNewDevices()
        .addNewResult().withRequest("r").withDriver(DRIVER).withPool("n1").withDevice("gpu-0").withShareID("share")
        .addToConsumedCapacity("memory", new Quantity("80Gi")).addToConsumedCapacity("cores", new Quantity("50"))
        .endResult().endDevices().build());

    assertThat(accounting.gpusIn(allocations)).isEqualByComparingTo("1");
    assertThat(accounting.roomOf(allocations)).isEqualByComparingTo("0.75");
  }

  @Test
  void podsExceedTheLimitTogetherUnlessTheyShareTheirClaim() {
    put(slice("n1", "gpu-0", "gpu-1"), claim("first", "gpu", 1), claim("second", "gpu", 1));
    var check = new CapacityCheck(accounting);

    assertThat(check.blockOfAll(List.of(pending("a", "first"), pending("b", "second")))).asString().contains("limit");
    assertThat(check.blockOfAll(List.of(pending("a", "first"), pending("b", "first")))).isNull();
    assertThat(accounting.demandTogether(List.of(pending("a", "first"), pending("b", "first"))).get(QueueResource.GPU))
        .isEqualByComparingTo("1");
  }
}
