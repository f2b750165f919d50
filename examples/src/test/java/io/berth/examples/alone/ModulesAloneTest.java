package io.berth.examples.alone;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.opsche.Opsche;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.solver.Problem;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.JobRules;
import io.berth.scenario.Scenario;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClassBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ModulesAloneTest {
  @Test
  void effectiveRequestsIncludeSidecarsAndOverhead() {
    assertThat(Requests.milliCpu(pod("p").cpu("1").sidecarReq("cpu", "200m").overhead("cpu", "50m").obj())).isEqualTo(1250);
  }

  @Test
  void aResizeIsAllowedUpToTheLimitOfItsQueue() {
    List<HasMetadata> cluster = List.of(KaiQueue.of("team", "").withLimit("cpu", 4000), queued("1"));

    assertThat(Resizes.decide(cluster, JobRules.defaults(), queued("1"), queued("4")).allowed()).isTrue();
    assertThat(Resizes.decide(cluster, JobRules.defaults(), queued("1"), queued("5")).reason()).isEqualTo("OverLimit");
  }

  @Test
  void aResizeCountsTheLabelOfAnOwnerAndNamesAnOwnerThatWasNotGiven() {
    Pod old = pod("p").cpu("1").on("n1").ownerReference("batch/v1", "Job", "train").obj();
    Pod grown = pod("p").cpu("40").on("n1").ownerReference("batch/v1", "Job", "train").obj();
    KaiQueue queue = KaiQueue.of("team", "").withLimit("cpu", 4000);
    Job job = new JobBuilder().withNewMetadata().withNamespace("default").withName("train").withUid("train")
        .addToLabels("kai.scheduler/queue", "team").endMetadata().build();

    assertThat(Resizes.decide(List.of(queue, job, old), JobRules.defaults(), old, grown).reason()).isEqualTo("OverLimit");
    assertThat(Resizes.decide(List.of(queue, old), JobRules.defaults(), old, grown).warnings())
        .singleElement().asString().contains("Job train, was not given");
  }

  @Test
  void aNodeWithOneDeviceServesAClaimForOneButNotForTwo() {
    assertThat(allocate(1)).isInstanceOfSatisfying(Allocated.class, found -> assertThat(found.results().get(0).getDevices().getResults())
        .map(DeviceRequestAllocationResult::getDevice).containsExactly("gpu-0"));
    assertThat(allocate(2)).isInstanceOfSatisfying(AllocationOutcome.NotPossible.class,
        refusal -> assertThat(refusal.reasons()).singleElement().asString().contains("claim default/gpus", "2"));
  }

  @Test
  void anAllocationTakesItsDeviceAndItsClaimGetsNoSecondOne() {
    Allocator allocator = Allocator.of(List.of(deviceClass("gpu")));
    DevicePools pools = DevicePools.of(List.of(slice("n1", "gpu-0")));
    ResourceClaim first = claim("first", "gpu", 1);
    var allocation = ((Allocated) allocator.allocate(pools, AllocatedState.empty(), node("n1").obj(), first)).results().get(0);
    ResourceClaim allocated = first.edit().editOrNewStatus().withAllocation(allocation).endStatus().build();

    assertThat(allocator.allocate(pools, AllocatedState.empty().with(allocation), node("n1").obj(), claim("second", "gpu", 1)))
        .isInstanceOfSatisfying(AllocationOutcome.NotPossible.class, refusal -> assertThat(refusal.reasons()).isNotEmpty());
    assertThatIllegalArgumentException().isThrownBy(() -> allocator.allocate(pools, AllocatedState.empty(), node("n1").obj(), allocated))
        .withMessageContaining("default/first is allocated already");
    assertThatIllegalArgumentException().isThrownBy(() -> Allocator.of(List.of(deviceClass("gpu"), deviceClass("gpu"))));
  }

  @Test
  void theSolverFindsItsMoveAmongPlainObjects() {
    PlanSnapshot snapshot = PlanSnapshot.of(List.of(node("n1").cpu("4").obj(), node("n2").cpu("3").obj(),
        pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1").obj(), pod("large").cpu("4").obj()));
    Plan plan = OneMove.SOLVER.solveNow(Problem.of(snapshot));
    assertThat(plan.steps()).map(Step::toString).containsExactlyInAnyOrder("move default/web from n1 to n2", "place default/large on n1");
  }

  @Test
  void theSolverMovesAPodToMakeRoomForALargeOne() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3"))
        .running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").zeroTerminationGracePeriod().on("n1"))
        .using(Opsche.NAME, OneMove.plugin())
        .arrives(pod("large").cpu("4"))
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.pod("large")).isOn("n1"))
        .run();
  }

  private static Pod queued(String cpu) {
    return pod("p").label("kai.scheduler/queue", "team").cpu(cpu).on("n1").obj();
  }

  private static AllocationOutcome allocate(long count) {
    var slice = new ResourceSliceBuilder().withNewMetadata().withName("n1").endMetadata()
        .withNewSpec().withDriver("gpu.example.com").withNodeName("n1")
        .withNewPool().withName("n1").withGeneration(1L).withResourceSliceCount(1L).endPool()
        .addNewDevice().withName("gpu-0").endDevice().endSpec().build();
    var gpu = new DeviceClassBuilder().withNewMetadata().withName("gpu").endMetadata().withNewSpec().endSpec().build();
    var claim = new ResourceClaimBuilder().withNewMetadata().withNamespace("default").withName("gpus").endMetadata()
        .withNewSpec().withNewDevices().addNewRequest().withName("gpus")
        .withNewExactly().withDeviceClassName("gpu").withAllocationMode("ExactCount").withCount(count).endExactly()
        .endRequest().endDevices().endSpec().build();
    return Devices.allocate(List.of(gpu), List.of(slice), node("n1").obj(), claim);
  }
}
