package io.berth.dynamicresources;

import static io.berth.dynamicresources.ClaimFixture.claim;
import static io.berth.dynamicresources.PluginBench.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.PreQueueingHint;
import io.berth.framework.event.PreQueueingHintFn;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The events that wake a preemptor which is nominated to {@code n1}, while the claims of two victims are being deallocated. */
class PreemptorHintsTest {
  private final PluginBench bench = PluginBench.withPreemption().devices("n1", "gpu-0", "gpu-1", "gpu-2").devices("n2", "gpu-0")
      .claims(claim("wanted").obj(), claim("own").on("n1", "gpu-2").obj());
  private final PodInfo preemptor = pod("high", "wanted", "own").priority(100).info();
  private final PodInfo low = bench.holder("low", "gpu-0");

  @BeforeEach
  void preemptTwoPods() {
    bench.nominateToN1(preemptor, low, bench.holder("other", "gpu-1"));
  }

  private QueueingHint hintAfterDeallocating(String name) {
    ResourceClaim before = bench.claim(name).claim();
    bench.deallocate(name);
    return bench.claimHint(preemptor, before, bench.claim(name).claim());
  }

  @SuppressWarnings("unchecked") // the resource of the event decides the type
  private <T> ClusterEventWithHint<T> registeredFor(ClusterEvent<T> event) {
    return (ClusterEventWithHint<T>) bench.plugin.eventsToRegister().stream().filter(one -> event.matches(one.event())).findFirst()
        .orElseThrow();
  }

  @Test
  void theFirstReleaseWakesItIfThatIsEnoughForItsUnallocatedClaim() {
    assertThat(hintAfterDeallocating("low")).isEqualTo(QueueingHint.QUEUE);
  }

  @Test
  void aReleaseOnAnotherNodeWakesIt() {
    bench.claims(claim("far").on("n2", "gpu-0").obj());

    assertThat(hintAfterDeallocating("far")).isEqualTo(QueueingHint.QUEUE);
  }

  @Test
  void theDeallocationOfItsOwnClaimWakesIt() {
    assertThat(hintAfterDeallocating("own")).isEqualTo(QueueingHint.QUEUE);
  }

  @Test
  void aNewClaimOfAnotherPodDoesNotWakeIt() {
    assertThat(bench.claimHint(preemptor, null, claim("new").obj())).isEqualTo(QueueingHint.QUEUE_SKIP);
  }

  @Test
  void onlyTheDeletionOfAPodOnItsNominatedNodeWakesIt() {
    QueueingHintFn<PodInfo> hint = requireNonNull(registeredFor(ClusterEvent.of(EventResource.ASSIGNED_POD, ActionType.DELETE)).hint());

    assertThat(hint.hint(preemptor, low, null)).isEqualTo(QueueingHint.QUEUE);
    assertThat(hint.hint(preemptor, pod("far").on("n2").info(), null)).isEqualTo(QueueingHint.QUEUE_SKIP);
  }

  @Test
  void aSharedClaimThatLosesAConsumerIsOfferedToAllWaitingPods() {
    PreQueueingHintFn<ResourceClaim> preHint = requireNonNull(registeredFor(ClaimFeed.UPDATE).preHint());
    ResourceClaim ofTwo = claim("shared").on("n2", "gpu-0").reservedFor("uid-a", "uid-b").obj();
    ResourceClaim ofOne = claim("shared").on("n2", "gpu-0").reservedFor("uid-a").obj();

    assertThat(preHint.preHint(ofTwo, ofOne)).isEqualTo(PreQueueingHint.ALL_PODS);
  }
}
