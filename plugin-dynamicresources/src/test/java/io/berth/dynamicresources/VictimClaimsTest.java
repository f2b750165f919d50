package io.berth.dynamicresources;

import static io.berth.dynamicresources.ClaimFixture.claim;
import static io.berth.dynamicresources.PluginBench.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.DeviceFixtures;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The claims of victims for which a preemptor on {@code n1} waits. Source: KEP-5690. */
class VictimClaimsTest {
  private static final String EXTENDED = "example.com/gpu";

  private final PluginBench bench = PluginBench.withPreemption().devices("n1", "gpu-0", "gpu-1").claims(claim("wanted").obj());
  private final PodInfo preemptor = pod("high", "wanted").priority(100).info();

  private List<String> awaitedClaims() {
    return bench.lifecycle().settlingClaims("n1");
  }

  private void offerDevicesAsExtendedResource() {
    bench.handle.objects(ResourceKind.DEVICE_CLASSES).add(DeviceFixtures.deviceClass("extended", EXTENDED));
  }

  @Test
  void aClaimThatThePreemptorNamesTooIsNotAwaited() {
    PodInfo sharer = pod("high", "wanted", "shared").priority(100).info();

    bench.nominateToN1(sharer, bench.holder("shared", "gpu-0"), bench.holder("low", "gpu-1"));

    assertThat(awaitedClaims()).containsExactly("uid-low");
  }

  @Test
  void aClaimIsStillAwaitedWhenAConsumerThatWasTerminatingAnywayIsGone() {
    bench.claims(claim("shared").on("n1", "gpu-0").reservedFor("uid-low", "uid-going").obj());
    PodInfo going = bench.place("n1", pod("going", "shared").terminating());
    bench.nominateToN1(preemptor, bench.place("n1", pod("low", "shared")));

    bench.handle.objects(ResourceKind.PODS).delete(going.pod());

    assertThat(awaitedClaims()).containsExactly("uid-shared");
  }

  @Test
  void aClaimWithADeviceThatIsNoLongerPublishedIsNotAwaitedIfAnotherVictimFreesEnough() {
    bench.holder("stays", "gpu-1");

    bench.nominateToN1(preemptor, bench.holder("low", "gpu-0"), bench.holder("broken", "gpu-lost"));

    assertThat(awaitedClaims()).containsExactly("uid-low");
  }

  @Test
  void aClaimWithADeviceThatIsNoLongerPublishedIsAwaitedIfThePreemptorNeedsItsOtherDevice() {
    bench.holder("stays", "gpu-1");
    bench.claims(claim("broken").on("n1", "gpu-0").on("n1", "gpu-lost").reservedFor("uid-low").obj());

    bench.nominateToN1(preemptor, bench.place("n1", pod("low", "broken")));

    assertThat(awaitedClaims()).containsExactly("uid-broken");
  }

  @Test
  void eachVictimHasOnlyItsOwnClaimsUnreleased() {
    PodInfo low = bench.holder("low", "gpu-0");
    bench.plugin.assumeVictim(low);
    bench.plugin.assumeVictim(bench.holder("other", "gpu-1"));
    assertThat(bench.plugin.unreleased(low)).containsExactly("claim default/low");

    bench.deallocate("low");

    assertThat(bench.plugin.unreleased(low)).isEmpty();
  }

  @Test
  void anEvictionWithoutANominationDoesNotAwaitAClaimThatANominatedPodNames() {
    PodInfo low = bench.holder("low", "gpu-0");
    bench.handle.nominator().addNominatedPod(pod("heir", "low").info(), NominatingInfo.override("n1"));

    bench.plugin.assumeVictim(low);

    assertThat(awaitedClaims()).isEmpty();
  }

  @Test
  void anEvictionWithoutANominationAwaitsAVictimThatIsGoneButNotOneThatIsBackInTheQueue() {
    PodInfo gone = bench.holder("gone", "gpu-0");
    PodInfo unbound = bench.holder("unbound", "gpu-1");
    bench.handle.objects(ResourceKind.PODS).delete(gone.pod()).update(pod("unbound", "unbound").obj());

    List.of(gone, unbound).forEach(bench.plugin::assumeVictim);

    assertThat(awaitedClaims()).containsExactly("uid-gone");
  }

  @Test
  void aClaimThatTwoPreemptorsAwaitIsStillAwaitedWhenOneSparesTheVictim() {
    PodInfo low = bench.holder("low", "gpu-0");
    PodInfo second = pod("second", "wanted").priority(100).info();
    bench.nominateToN1(preemptor, low);
    bench.nominateToN1(second, low);

    bench.plugin.forgetVictims(second, "n1", List.of(low));

    assertThat(awaitedClaims()).containsExactly("uid-low");
  }

  @Test
  void aNewSchedulerFindsTheDepartedPodsOfTheNodeWhoseDevicesTheyStillHave() {
    bench.claims(claim("left").on("n1", "gpu-0").reservedFor("uid-departed").obj());

    assertThat(bench.plugin.departedPods(Set.of("n1"))).extracting(PodInfo::name).containsExactly("departed");
    assertThat(bench.plugin.departedPods(Set.of("n2"))).isEmpty();
  }

  @Test
  void aPreemptorForAnExtendedResourceWaitsForClaimsToo() {
    offerDevicesAsExtendedResource();
    PodInfo extended = pod("high").priority(100).request(EXTENDED, "1").info();

    bench.nominateToN1(extended, bench.holder("low", "gpu-0"));

    assertThat(bench.plugin.podEligibleToPreempt(extended, "n1")).isInstanceOf(PreemptionEligibility.NotEligible.class);
  }

  @Test
  void theClaimThatAVictimWritesLateForItsExtendedResourceIsAwaited() {
    offerDevicesAsExtendedResource();
    PodInfo low = bench.place("n1", pod("low").request(EXTENDED, "1"));
    assertThat(bench.attempt().reserve(low, "n1").isSuccess()).isTrue();
    bench.nominateToN1(preemptor, low);

    bench.claims(claim("late").ownedBy(low).on("n1", "gpu-0").reservedFor("uid-low").obj().edit()
        .editMetadata().addToAnnotations("resource.kubernetes.io/extended-resource-claim", "true").endMetadata().build());

    assertThat(awaitedClaims()).contains("uid-late");
  }

  @Test
  void cachedResultsOfTheNodeAreDroppedWhenAClaimBeginsAndCeasesToBeAwaited() {
    PodInfo low = bench.holder("low", "gpu-0");
    List<String> changed = bench.changedNodes();

    bench.plugin.assumeVictim(low);
    assertThat(changed).containsExactly("n1");

    bench.plugin.forgetVictims(low, "n1", List.of(low));
    assertThat(changed).containsExactly("n1", "n1");
  }
}
