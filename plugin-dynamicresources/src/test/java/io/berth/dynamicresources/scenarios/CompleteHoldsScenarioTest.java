package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.VICTIMS_ARE_GONE;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.only;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.slow;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All that a winner counts on is held for it, or no pod is evicted. */
@Tag("preemption")
final class CompleteHoldsScenarioTest {
  private final List<String> refusals = new ArrayList<>();

  private static Scenario nodeWith(String... devices) {
    return DevicePreemptions.withNodes(node("n").cpu("4").hostname(), node("other").cpu("1").hostname()).inThisOrderOnly()
        .withClaimController().with(slice("n", devices)).with(claims("a", "b", "c", "shared"));
  }

  /** Opens a request as a plugin with its own search would. */
  private void requestRoom(Stage stage, String winner, String victim) {
    requestRoom(stage, EvictionCause.RECLAIM, winner, victim);
  }

  private void requestRoom(Stage stage, EvictionCause cause, String winner, String victim) {
    RoomRequest request = RoomRequest.builder("Test", cause).place(info(stage, winner), "n").evict(info(stage, victim), "").build();
    stage.world().time().executor().execute(() -> {
      if (stage.world().scheduler().room().open(request, new RoomListener() {}) instanceof RoomService.Opening.Refused refused) {
        refusals.add(refused.status().message());
      }
    });
  }

  private static PodInfo info(Stage stage, String pod) {
    return PodInfo.of(DevicePreemptions.podOf(stage, pod), EffectiveRequests.upstream());
  }

  @Test
  void aRefusedRequestReportsNothingWhenItsPodStartsLater() {
    List<String> released = new ArrayList<>();
    RoomListener listener = new RoomListener() {
      @Override
      public void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {
        released.add(placement.pod().name());
      }
    };
    nodeWith("d1", "d2").with(claim("both", "gpu", 2)).arrives(user("old", 0, "both").terminationGracePeriodSeconds(30))
        .arrives(user("a", 0, "a"), user("b", 0, "b"), user("c", 0, "c"))
        .when("one device is reclaimed", stage -> requestRoom(stage, "a", "old")).after(ofSeconds(5))
        .when("two pods request the other", stage -> {
          RoomRequest request =
              RoomRequest.builder("Test", EvictionCause.RECLAIM).place(info(stage, "b"), "n").place(info(stage, "c"), "n").build();
          stage.world().time().executor().execute(() -> stage.world().scheduler().room().open(request, listener));
        }).after(ofSeconds(500)).then(evicted("old")).run();

    assertThat(released).isEmpty();
  }

  /** The winner's first attempt fails while another pod waits for the device. */
  private Scenario reclaimFailingIn(FailsOnce.Phase phase) {
    return nodeWith("d1").using(FailsOnce.NAME, handle -> new FailsOnce("winner", phase))
        .arrives(user("old", 0, "a").terminationGracePeriodSeconds(30))
        .arrives(user("winner", 0, "b"), DevicePreemptions.meek("rival", 50, "c"))
        .when("the device is reclaimed", stage -> requestRoom(stage, "winner", "old"));
  }

  @ParameterizedTest
  @EnumSource
  void aWinnerKeepsItsDeviceWhenItsAttemptFails(FailsOnce.Phase phase) {
    reclaimFailingIn(phase).after(ofSeconds(60)).then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1")).run();
  }

  @Test
  void aWinnerKeepsItsDeviceWhenTheClaimOfItsFailedBindingIsDeallocated() {
    reclaimFailingIn(FailsOnce.Phase.PRE_BIND).after(ofSeconds(30).plusMillis(500))
        .then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1"))
        .when("the claim is deallocated in the winner's backoff", stage -> DevicePreemptions.release(stage, "b")).after(ofSeconds(30))
        .then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1")).run();
  }

  @Test
  void aWinnerKeepsItsDeviceWhenItsClaimForExtendedResourcesIsDeleted() {
    nodeWith("d1").with(deviceClass("gpus", "example.com/gpu"))
        .using(FailsOnce.NAME, handle -> new FailsOnce("winner", FailsOnce.Phase.PRE_BIND)).arrives(user("old", 0, "a"))
        .arrives(user("winner", 0).request("example.com/gpu", "1"), DevicePreemptions.meek("rival", 50, "c"))
        .when("the device is reclaimed", stage -> requestRoom(stage, "winner", "old")).after(ofSeconds(60))
        .then(stage -> assertThat(DevicePreemptions.podOf(stage, "winner").getSpec().getNodeName()).isEqualTo("n")).run();
  }

  @Test
  void theSecondOfTwoResumedNomineesGetsTheDeviceThatTheFirstGivesUp() {
    nodeWith("d1").with(claim("d", "gpu", 1)).arrives(user("old", 0, "a").terminationGracePeriodSeconds(30))
        .arrives(user("first", 100, "b"), DevicePreemptions.meek("rival", 50, "c"))
        .when("the scheduler crashes", Stage::crashScheduler).arrives(user("second", 50, "d").nominatedNodeName("n"))
        .when("the next one starts", Stage::startScheduler).after(ofSeconds(5))
        .when("the first nominee is deleted", stage -> stage.delete("first")).after(ofSeconds(60))
        .then(stage -> assertThat(stage.devicesAllocatedTo("d")).containsExactly("n/d1")).run();
  }

  @Test
  void noPodIsEvictedForAWinnerWhoseHoldFindsNoDevices() {
    nodeWith("d1", "d2").with(claim("both", "gpu", 2)).arrives(user("a", 0, "a"), user("b", 0, "b")).arrives(user("winner", 0, "both"))
        .when("one victim is chosen, where two are needed", stage -> requestRoom(stage, "winner", "a")).after(ofSeconds(5))
        .then(evicted()).then(stage -> assertThat(stage.world().nominations()).isEmpty()).run();
    assertThat(refusals).containsOnly("no devices can be held for pod default/winner on node n, so no pod is evicted for it");
  }

  @Test
  void aRequestDoesNotCountOnTheDeviceThatAnEarlierPreemptorNeedsInPlaceOfALostOne() {
    nodeWith("d1", "d2").arrives(slow("slow").cpu("4"), pod("bystander").on("n")).arrives(user("preemptor", 10, "a").cpu("2"))
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n"))
        .arrives(user("higher", 20, "b")).then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1"))
        .arrives(user("winner", 0, "c").cpu("1")).when("d2 seems free", stage -> requestRoom(stage, "winner", "bystander"))
        .after(ofSeconds(5)).then(evicted("slow")).after(DevicePreemptions.SLOW)
        .then(stage -> assertThat(stage.devicesAllocatedTo("a")).containsExactly("n/d2")).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"RECLAIM", "PLAN_EVICTION"})
  void aWinnerGetsTheDeviceOfAnEarlierPreemptorThatHasTakenItsOwn(EvictionCause cause) {
    nodeWith("d1", "d2").with(claims("d")).arrives(user("slow", 0, "a").terminationGracePeriodSeconds(25))
        .arrives(user("quick", 50, "b").terminationGracePeriodSeconds(5)).arrives(user("preemptor", 10, "c"))
        .arrives(user("rival", 0, "d"), user("winner", 0, "shared"))
        .when("d2 is requested", stage -> requestRoom(stage, cause, "winner", "quick")).after(ofSeconds(60))
        .then(stage -> assertThat(stage.devicesAllocatedTo("c")).containsExactly("n/d2"))
        .then(stage -> assertThat(stage.devicesAllocatedTo("shared")).containsExactly("n/d1")).run();
  }

  /** The pod {@code sharer} fits on the other node, where the preemptor cannot follow it. */
  private static Scenario aPodNamesThePreemptorsClaim(int priority) {
    return nodeWith("d1").with(slice("other", "d1")).arrives(only("n", user("low", 0, "a")))
        .arrives(only("n", user("preemptor", 10, "shared"))).arrives(user("sharer", priority, "shared"));
  }

  @Test
  void aPodThatSharesAHeldClaimWaitsForItsAllocation() {
    aPodNamesThePreemptorsClaim(10).then(stage -> assertThat(stage.pod("sharer")).isPendingBecause("allocated for a nominated pod"))
        .after(VICTIMS_ARE_GONE.plusSeconds(10))
        .then(stage -> assertThat(DevicePreemptions.consumers(stage, "shared")).containsExactly("preemptor", "sharer")).run();
  }

  /** An allocation cannot be changed while it is in use, so the API allows no better than that other pods wait. */
  @Test
  void aHigherPriorityThatAllocatesTheClaimElsewhereLocksThePreemptorOut() {
    aPodNamesThePreemptorsClaim(20).after(DevicePreemptions.SLOW).then(evicted("low"))
        .then(stage -> assertThat(stage.pod("preemptor")).isPendingBecause("resourceclaim not available on the node")).run();
  }

  @Test
  void theEndOfTheHoldWakesAPodThatSharesTheClaim() {
    aPodNamesThePreemptorsClaim(10).when("the preemptor is deleted", stage -> stage.delete("preemptor")).after(ofSeconds(5))
        .then(stage -> assertThat(stage.pod("sharer")).isOn("other")).run();
  }

  /** The nominated pod would keep the claim allocated, so the eviction of its present user would free no device. */
  @Test
  void noPodIsEvictedForTheDeviceOfAClaimThatANominatedPodKeeps() {
    nodeWith("d1").arrives(slow("slow").cpu("4"), user("low", 1, "shared")).arrives(user("preemptor", 20, "shared").cpu("2"))
        .arrives(user("rival", 10, "a")).after(DevicePreemptions.SLOW.plusSeconds(15)).then(evicted("slow"))
        .then(stage -> assertThat(DevicePreemptions.consumers(stage, "shared")).containsExactly("low", "preemptor")).run();
  }

  @Test
  void theEndOfAVictimWakesAPreemptorWhoseStatusDoesNotShowItsNomination() {
    nodeWith("d1").arrives(user("low", 0, "a")).when("the claim controller stops", Stage::stopClaimController)
        .when("the preemptor's status cannot be written",
            stage -> stage.faults().arm(WriteFault.failing().on(Verb.PATCH_STATUS).when(request -> request.name().equals("preemptor"))))
        .arrives(user("preemptor", 10, "b")).after(ofSeconds(20)).then(stage -> {
          int before = DevicePreemptions.attempts(stage, "preemptor");
          stage.world().advance(ofSeconds(20));
          assertThat(DevicePreemptions.podOf(stage, "preemptor").getStatus().getNominatedNodeName()).isNullOrEmpty();
          assertThat(DevicePreemptions.attempts(stage, "preemptor")).isEqualTo(before + 1);
        }).run();
  }
}
