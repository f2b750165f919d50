package io.berth.conformance.dra;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reclaim between queues whose pods have claims. */
@Tag("queues")
final class ReclaimDevicesScenarioTest {
  private static Scenario oneNodeWithQueues() {
    return Scenario.withNodes(node("n").cpu("4")).strict().with(deviceClass("gpu"))
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .gate(FeatureGates.DRA_PREEMPTION, true).without(PrioritySort.NAME)
        .using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(FairShare.NAME, FairShare.factory(Map.of("defaultReclaimMinRuntime", "0s")));
  }

  /** A preemption would not count on such a claim, because one of its devices belongs to no node. */
  @Test
  void aReclaimHoldsTheDeviceOfAVictimWhoseOtherDeviceIsNoLongerPublished() {
    oneNodeWithQueues()
        .with(KaiQueue.of("a", "").withQuota("cpu", 4000).withQuota("gpu", 2), KaiQueue.of("b", "").withQuota("cpu", 0))
        .with(slice("n", "d1", "d2"), claim("pair", "gpu", 2)).with(claim("a", "gpu", 1), claim("b", "gpu", 1))
        .withClaimController()
        .arrives(pod("victim").priority(0).claims("pair").cpu("3").label("kai.scheduler/queue", "b"))
        .when("a device fails", stage -> stage.update(slice("n", "d1")))
        .arrives(pod("winner").priority(0).claims("a").cpu("2").label("kai.scheduler/queue", "a"),
            pod("thief").priority(5).claims("b").preemptionPolicy("Never"))
        .after(Duration.ofSeconds(70))
        .then(stage -> {
          assertThat(stage.world().removed()).containsExactly("victim");
          assertThat(stage.devicesAllocatedTo("a")).containsExactly("n/d1");
        })
        .run();
  }

  @Test
  void aClaimThatTwoPodsShareIsMissingOnceFromTheFreeGpusOfTheirNode() {
    oneNodeWithQueues()
        .with(KaiQueue.of("a", "").withQuota("gpu", 8), slice("n", "d1", "d2", "d3", "d4"))
        .with(claim("shared", "gpu", 1), claim("all", "gpu", 4))
        .arrives(inQueueA("first", "shared"), inQueueA("second", "shared")).arrives(inQueueA("large", "all")).after(Duration.ofSeconds(5))
        .then(stage -> assertThat(stage.cluster().pod("large").getStatus().getConditions().get(0).getMessage())
            .contains("The job needs 4 GPUs, but its nodes have 3 GPUs free"))
        .run();
  }

  private static PodFixture inQueueA(String name, String claim) {
    return pod(name).priority(0).claims(claim).label("kai.scheduler/queue", "a");
  }

  @Test
  void aNewSchedulerResumesNoReclaimForANomineeThatLacksMoreThanTheDevicesOfDepartedPods() {
    oneNodeWithQueues()
        .with(KaiQueue.of("a", "").withQuota("cpu", 4000), slice("n", "d1")).with(claim("a", "gpu", 1), claim("b", "gpu", 1))
        .arrives(pod("departed").priority(0).claims("a"), pod("stays").priority(0).cpu("2"))
        .when("the scheduler crashes", stage -> stage.crashScheduler().cluster().remove(stage.cluster().pod("departed")))
        .when("the node is tainted",
            stage -> stage.changeNode("n", node -> node.editOrNewSpec().addNewTaint("NoSchedule", "closed", null, null).endSpec()))
        .arrives(pod("nominee").priority(0).cpu("1").label("kai.scheduler/queue", "a").nominatedNodeName("n"))
        .when("another one starts", stage -> stage.startScheduler())
        .then(stage -> assertThat(stage.cluster().events()).noneMatch(event -> event.reason().equals("Reclaiming"))).run();
  }
}
