package io.berth.dynamicresources;

import static io.berth.dynamicresources.ClaimFixture.claim;
import static io.berth.dynamicresources.PluginBench.pod;
import static io.berth.testkit.BerthAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.Code;
import io.berth.framework.NominationLoss;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.DeviceFixtures;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The devices that are held for a nominated pod on {@code n1}, which has two. Source: KEP-5690. */
class HeldDevicesTest {
  private final PluginBench bench = PluginBench.withPreemption().devices("n1", "gpu-0", "gpu-1").claims(claim("wanted").obj());
  private final PodInfo preemptor = pod("high", "wanted").priority(100).info();

  private List<String> heldFor(PodInfo pod) {
    return bench.lifecycle().nominations().stream().filter(hold -> hold.pod().uid().equals(pod.uid()))
        .flatMap(hold -> hold.held().stream()).flatMap(allocation -> allocation.getDevices().getResults().stream())
        .map(DeviceRequestAllocationResult::getDevice).toList();
  }

  private Status filterOnN1(PodInfo pod) {
    bench.preFilter(pod);
    return bench.filter(pod, "n1");
  }

  private Status postFilter(PodInfo pod) {
    filterOnN1(pod);
    return bench.postFilter(pod).status();
  }

  @Test
  void eachNomineeOfEqualPriorityGetsOtherDevicesUntilNoneAreLeft() {
    PodInfo second = pod("second", "b").priority(100).info();
    PodInfo third = pod("third", "c").priority(100).info();
    bench.claims(claim("b").obj(), claim("c").obj());

    List.of(preemptor, second, third).forEach(bench::nominateToN1);

    assertThat(heldFor(preemptor)).containsExactly("gpu-0");
    assertThat(heldFor(second)).containsExactly("gpu-1");
    assertThat(heldFor(third)).isEmpty();
  }

  @Test
  void aNominationWithoutPreparedDevicesEndsTheEarlierHold() {
    bench.nominateToN1(preemptor);

    bench.plugin.addNomination(preemptor, "n1", null);

    assertThat(heldFor(preemptor)).isEmpty();
  }

  @Test
  void aNewHoldDropsTheCachedResultsOfItsNode() {
    List<String> changed = bench.changedNodes();
    bench.preFilter(preemptor);

    bench.nominate(bench.state, preemptor, "n1", List.of());

    assertThat(changed).containsExactly("n1");
  }

  @Test
  void aPodThatTakesItsHeldDevicesWakesNoOther() {
    bench.nominateToN1(preemptor);
    assertThat(filterOnN1(preemptor)).isSuccess();

    bench.plugin.removeNomination(preemptor, "n1", NominationLoss.BOUND);
    assertThat(bench.plugin.reserve(bench.state, preemptor, "n1")).isSuccess();
    bench.handle.time().run();

    assertThat(bench.handle.published()).isEmpty();
  }

  @ParameterizedTest(name = "priority {0} beside a holder of 100: {1}")
  @CsvSource({"99, UNSCHEDULABLE_AND_UNRESOLVABLE", "100, UNSCHEDULABLE_AND_UNRESOLVABLE", "101, UNSCHEDULABLE"})
  void onlyAHigherPriorityGoesOnToPreemptForAClaimThatAnotherPodIsMakingRoomFor(int priority, Code ofPostFilter) {
    bench.holder("stays", "gpu-1");
    bench.nominateToN1(preemptor, bench.holder("low", "gpu-0"));

    assertThat(postFilter(pod("sharer", "wanted").priority(priority).info())).hasCode(ofPostFilter);
  }

  @Test
  void aPodGoesOnToPreemptOnceTheOtherHoldForItsClaimHasEnded() {
    bench.holder("stays", "gpu-1");
    bench.nominateToN1(preemptor, bench.holder("low", "gpu-0"));

    bench.plugin.removeNomination(preemptor, "n1", NominationLoss.DELETED);

    assertThat(postFilter(pod("sharer", "wanted").info())).isUnschedulable();
  }

  /** Preempts for a pod whose second claim has a device of another node, and lets PostFilter give that device up. */
  private PodInfo giveUpAClaimAfterPreempting(PodInfo low) {
    PodInfo pod = pod("high", "wanted", "stale").priority(100).info();
    bench.devices("n2", "gpu-0").claims(claim("stale").on("n2", "gpu-0").obj()).handle.running(bench.plugin);
    bench.handle.objects(ResourceKind.PODS).add(pod.pod());
    bench.preFilter(pod);
    new PreemptionExecutor(bench.handle, "Test").preempt(bench.state, pod, "n1", List.of(low));
    bench.nominateToN1(pod, low);
    bench.handle.time().run();
    assertThat(heldFor(pod)).hasSize(1);

    assertThat(postFilter(pod)).hasReasons("deallocation of ResourceClaim completed");
    return pod;
  }

  @Test
  void aNomineeThatGivesAnAllocationUpGetsDevicesHeldForThatClaimToo() {
    assertThat(heldFor(giveUpAClaimAfterPreempting(bench.holder("low", "gpu-0")))).containsExactlyInAnyOrder("gpu-0", "gpu-1");
  }

  @Test
  void theEarlierHoldStaysIfTheNodeHasNoDeviceForTheClaimThatWasGivenUp() {
    bench.holder("stays", "gpu-1");

    assertThat(heldFor(giveUpAClaimAfterPreempting(bench.place("n1", pod("without-claims"))))).containsExactly("gpu-0");
  }

  @Test
  void theDeviceOfAVictimThatWasSparedIsNotHeldForTheClaimThatWasGivenUp() {
    bench.handle.recordedWrites().next(new WriteOutcome.Failed<>("the eviction fails", null));

    assertThat(heldFor(giveUpAClaimAfterPreempting(bench.holder("low", "gpu-0")))).hasSize(1);
  }

  @Test
  void aClaimWhoseDeviceFailsInPreBindIsDeallocatedAtOnce() {
    Device prepared = DeviceFixtures.device("gpu-0").edit().withBindingConditions("Ready").withBindingFailureConditions("Broken").build();
    bench.handle.objects(ResourceKind.RESOURCE_SLICES).add(DeviceFixtures.slice("n2", prepared));
    assertThat(bench.reserve(preemptor, "n2")).isSuccess();
    CompletableFuture<Status> preBind = bench.preBind(preemptor, "n2", Cancellation.NEVER);
    bench.handle.time().run();
    bench.handle.objects(ResourceKind.RESOURCE_CLAIMS)
        .update(ClaimFixture.of(bench.claim("wanted").claim()).condition("n2", "gpu-0", "Broken", "True").version(20).obj());
    assertThat(preBind).isCompletedWithValueMatching(Status::isError);

    bench.plugin.unreserve(bench.state, preemptor, "n2");
    bench.handle.time().run();

    assertThat(bench.manager().reservations().newest(bench.claim("wanted")).isAllocated()).isFalse();
  }

  @Test
  void preemptionCannotHelpOnANodeWithTooFewDevices() {
    bench.holder("low", "gpu-0");
    bench.claims(DeviceFixtures.claim("three", "gpu", 3));

    assertThat(filterOnN1(pod("high", "three").priority(100).info())).isUnresolvable();
  }

  @ParameterizedTest(name = "taken by a pod of priority {0}: {1}")
  @CsvSource({"99, UNSCHEDULABLE", "100, UNSCHEDULABLE_AND_UNRESOLVABLE"})
  void aNominatedNodeWhoseDevicesWereTakenIsOfUseOnlyIfTheirHolderCanBePreempted(int priority, Code code) {
    bench.nominateToN1(preemptor);
    bench.place("n1", pod("without-claims"));

    bench.claims(claim("both").on("n1", "gpu-0").on("n1", "gpu-1").reservedFor("uid-taker").obj());
    bench.place("n1", pod("taker", "both").priority(priority));

    assertThat(filterOnN1(preemptor)).hasCode(code);
  }

  @Test
  void aNomineeWaitsForAVictimWithAPublishedDeviceAlthoughItsNodeHasTooFew() {
    PodInfo large = pod("high", "three").priority(100).info();
    bench.claims(DeviceFixtures.claim("three", "gpu", 3)).holder("low", "gpu-0");

    bench.nominateToN1(large);

    assertThat(filterOnN1(large)).isUnschedulable();
  }
}
