package io.berth.conformance.harm;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.harm.FullCluster.Remedy;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a pod that is gone has yet to release is room that is coming free, be it a device or the resource of a user's plugin. */
final class LateReleaseScenarioTest {
  private static PodFixture leasing(String name, String queue) {
    return pod(name).cpu("1").label(NodeLeases.LABEL, "").label(GpuCluster.QUEUE, queue).terminationGracePeriodSeconds(1);
  }

  private static Scenario threeLeasedNodes(boolean queues, Duration delay) {
    NodeFixture[] nodes = {node("n1").cpu("1"), node("n2").cpu("1"), node("n3").cpu("1")};
    Scenario scenario = queues
        ? GpuCluster.withNodes(nodes).with(KaiQueue.of("owner", "").withQuota("cpu", 3000), KaiQueue.of("borrower", "").withQuota("cpu", 0))
        : Scenario.withNodes(nodes).inThisOrderOnly().gate(FeatureGates.DRA_PREEMPTION, true);
    return scenario.using(NodeLeases.NAME, handle -> new NodeLeases(handle, delay))
        .arrives(leasing("a", "borrower"), leasing("b", "borrower"), leasing("c", "borrower")).after(ofMinutes(10));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noPodIsEvictedInPlaceOfTheLeaseOfAnEndedPod(boolean queues) {
    threeLeasedNodes(queues, ofMinutes(3)).when("a pod ends", stage -> stage.delete("b")).after(ofMinutes(1))
        .arrives(leasing("next", "owner").priority(10)).after(ofMinutes(3))
        .then(stage -> assertThat(stage.pod("next")).isScheduled().evictsNobody()).run();
  }

  @Test
  void aReclaimWaitsAnHourForItsVictimsLease() {
    threeLeasedNodes(true, ofMinutes(60)).arrives(leasing("next", "owner")).after(ofMinutes(59))
        .then(stage -> assertThat(FullCluster.condition(stage, "next")).contains("have not released the lease of n")).after(ofMinutes(2))
        .then(stage -> assertThat(stage.pod("next")).isScheduled()).then(stage -> assertThat(FullCluster.victims(stage)).isOne()).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = "RESIZE", mode = EnumSource.Mode.EXCLUDE)
  void noRemedyEvictsInPlaceOfTheDevicesOfEndedPods(Remedy remedy) {
    var cluster = new FullCluster(remedy);
    cluster.scenario.when("the pods of two nodes end while the controllers are down", stage -> {
      cluster.replaceVictims(false);
      stage.stopClaimController().cluster().list(ResourceKind.PODS).stream()
          .filter(pod -> Set.of("n2", "n3").contains(pod.getSpec().getNodeName())).forEach(stage.cluster()::remove);
    }).when("the winner asks", cluster::ask).after(ofMinutes(3)).when("the controller is back", Stage::startClaimController)
        .after(Duration.ofSeconds(10)).then(stage -> {
          assertThat(FullCluster.victims(stage)).isZero();
          assertThat(FullCluster.hasStarted(stage, "winner-0")).isTrue();
        }).run();
  }
}
