package io.berth.conformance.dra;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.plugins.Backfill;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Devices are held with and without claim nomination. */
@Tag("queues")
class BackfillDevicesScenarioTest {
  private static final Duration SETTLED = Duration.ofSeconds(30);

  private static final Duration DUE = Duration.ofMinutes(6);
  private static final Duration LOST_MEMBER_HOLD = Duration.ofMinutes(2);

  private static Scenario cluster(boolean nomination, String... devices) {
    return Scenario.withNodes(node("n0")).strict().with(deviceClass("gpu"))
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .gate(FeatureGates.DRA_PREEMPTION, nomination).gate(FeatureGates.GENERIC_WORKLOAD, true)
        .using(Backfill.NAME, Backfill.factory()).with(slice("n0", devices))
        .with(Stream.of("a1", "a2", "a3", "l1", "l2", "l3", "s", "t").map(name -> claim(name, "gpu", 1)).toArray(ResourceClaim[]::new));
  }

  private static PodFixture job(String name, String... claims) {
    return pod(name).priority(0).claims(claims).restartPolicy("Never");
  }

  /** Ends a pod, and releases its claims five seconds later. */
  private static void end(Stage stage, String pod, String... claims) {
    stage.changePod(pod, ended -> ended.editStatus().withPhase("Failed").endStatus());
    stage.world().advance(Duration.ofSeconds(5));
    release(stage, claims);
  }

  private static void release(Stage stage, String... claims) {
    for (String name : claims) {
      ResourceClaim claim = stage.cluster().get(ResourceKind.RESOURCE_CLAIMS, "default", name);
      stage.cluster().updateStatus(ResourceKind.RESOURCE_CLAIMS, claim.edit().withNewStatus().endStatus().build());
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPodGetsOnlyTheDevicesThatTheWaitingJobDoesNotNeed(boolean nomination) {
    cluster(nomination, "d0", "d1", "d2", "d3").arrives(job("a", "a1", "a2")).after(SETTLED).arrives(job("large", "l1", "l2", "l3"))
        .after(DUE)
        .arrives(job("first", "s"), job("second", "t")).after(SETTLED).then(stage -> assertThat(stage.pod("first")).isScheduled())
        .then(stage -> assertThat(stage.pod("second")).isPendingBecause("had their devices held for pod default/large"))
        .when("the running job ends", stage -> end(stage, "a", "a1", "a2")).after(DUE)
        .then(stage -> assertThat(stage.pod("large")).isScheduled())
        .then(stage -> assertThat(stage.pod("second")).isPending()).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangKeepsTheDeviceOfALostMember(boolean nomination) {
    cluster(nomination, "d0", "d1").with(group("g", 2)).arrives(job("g0", "a1").podGroupName("g"), job("g1", "a2").podGroupName("g"))
        .after(SETTLED).arrives(job("small", "s")).when("a member is lost", stage -> end(stage, "g1", "a2")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("small")).isPendingBecause("had their devices held for a lost member of gang default/g"))
        .arrives(job("g2", "a3").podGroupName("g")).after(SETTLED).then(stage -> assertThat(stage.pod("g2")).isScheduled()).run();
  }

  private static Scenario gangBesideSmallJob() {
    return cluster(true, "d0", "d1").with(group("g", 2)).arrives(job("g0", "a1").podGroupName("g"), job("g1", "a2").podGroupName("g"))
        .after(SETTLED).arrives(job("small", "s")).when("the claim of a member is released", stage -> release(stage, "a2"));
  }

  @Test
  void itAlsoKeepsTheDeviceIfTheReleaseIsSeenBeforeTheLoss() {
    gangBesideSmallJob().after(Duration.ofSeconds(1)).when("its end is seen", stage -> end(stage, "g1")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("small")).isPendingBecause("had their devices held for a lost member of gang default/g"))
        .arrives(job("g2", "a3").podGroupName("g")).after(SETTLED).then(stage -> assertThat(stage.pod("g2")).isScheduled()).run();
  }

  @Test
  void itAlsoKeepsTheDeviceIfLossAndReleaseArriveTogether() {
    cluster(true, "d0", "d1").with(group("g", 2)).arrives(job("g0", "a1").podGroupName("g"), job("g1", "a2").podGroupName("g"))
        .after(SETTLED).arrives(job("small", "s")).when("a member ends, and its claim is released at once", stage -> {
          stage.changePod("g1", ended -> ended.editStatus().withPhase("Failed").endStatus());
          release(stage, "a2");
        }).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("small")).isPendingBecause("had their devices held for a lost member of gang default/g")).run();
  }

  @Test
  void aReleaseCountsAfterSomeSecondsIfTheMemberRunsOn() {
    gangBesideSmallJob().after(SETTLED).then(stage -> assertThat(stage.pod("small")).isScheduled()).run();
  }

  @Test
  void theTimeForAReleaseIsNotGivenTwiceWhenTheRoomIsLost() {
    cluster(false, "d0", "d1").arrives(job("a", "a1")).after(SETTLED).arrives(job("large", "l1", "l2")).after(DUE)
        .when("the node is cordoned, and its pod ends", stage -> {
          stage.changeNode("n0", node -> node.editOrNewSpec().withUnschedulable(true).endSpec());
          end(stage, "a", "a1");
        })
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(stage.pod("large")).isPendingBecause("room is held"))
        .after(LOST_MEMBER_HOLD.minusSeconds(25))
        .then(stage -> assertThat(requireNonNull(stage.cluster().get(ResourceKind.PODS, "default", "large")).getStatus().getConditions())
            .noneMatch(condition -> condition.getMessage().contains("room is held")))
        .run();
  }
}
