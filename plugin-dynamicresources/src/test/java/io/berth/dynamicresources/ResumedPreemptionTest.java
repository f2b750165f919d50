package io.berth.dynamicresources;

import static io.berth.dynamicresources.ClaimFixture.claim;
import static io.berth.dynamicresources.PluginBench.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.NominatingInfo;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An earlier scheduler has preempted a pod in PreBind. That victim is pending and nominated, and its claim has the only device. */
class ResumedPreemptionTest {
  private final PluginBench bench = PluginBench.withPreemption().devices("n1", "gpu-0")
      .claims(claim("wanted").obj(), claim("a").on("n1", "gpu-0").reservedFor("uid-low").obj());

  private static PodFixture preemptor() {
    return pod("high", "wanted").priority(100);
  }

  /** Returns the writes that follow the opening of a request for the preemptor. */
  private List<String> writesAfterOpening(PodFixture preemptor, UnaryOperator<RoomRequest.Builder> kind) {
    PodFixture victim = pod("low", "a");
    bench.handle.running(bench.plugin).pods(victim, preemptor).nominator().addNominatedPod(victim.info(), NominatingInfo.override("n1"));
    RoomRequest request = kind.apply(RoomRequest.builder("Test", EvictionCause.PREEMPTION).place(preemptor.info(), "n1")).build();
    bench.handle.room().open(request, new RoomListener() {});
    bench.handle.time().run();
    return bench.handle.recordedWrites().requests();
  }

  @Test
  void aResumedPreemptorHasTheClaimOfItsUnboundVictimDeallocated() {
    assertThat(writesAfterOpening(preemptor(), RoomRequest.Builder::resumed)).containsExactly("update status of resourceclaims default/a");
  }

  @Test
  void aNewRequestTakesNoClaimOfAPodThatItDoesNotNameAsAVictim() {
    assertThat(writesAfterOpening(preemptor(), UnaryOperator.identity())).isEmpty();
  }

  @Test
  void aResumedPodThatNeverPreemptsTakesNoClaim() {
    assertThat(writesAfterOpening(preemptor().preemptionPolicy("Never"), RoomRequest.Builder::resumed)).isEmpty();
  }
}
