package io.berth.preemption;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.PodFixture;
import org.junit.jupiter.api.Test;

class PreemptionExtensionsTest {
  private final Bench bench = new Bench().nodes(node("n1").cpu("2"), node("n2").cpu("2"))
      .pods(pod("a").label("team", "a").cpu("2").on("n1"), pod("b").label("team", "b").priority(1).cpu("2").on("n2"));

  private record SameTeam(String name) implements PreemptionExtensions {
    @Override
    public PreemptionEligibility mayPreempt(PodInfo pod) {
      return pod.labels().isEmpty() ? PreemptionEligibility.notEligible("no team") : PreemptionEligibility.ELIGIBLE;
    }

    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return (pod, victim, node) -> pod.labels().equals(victim.labels()) ? PreemptionEligibility.ELIGIBLE
          : PreemptionEligibility.notEligible("another team");
    }
  }

  private PostFilterResult cycle(PodFixture pod) {
    bench.handle.running(new SameTeam("SameTeam"));
    return bench.cycle(pod.cpu("2").priority(10));
  }

  @Test
  void aPluginNarrowsTheVictims() {
    assertThat(cycle(pod("p").label("team", "b")).nominating()).isEqualTo(NominatingInfo.override("n2"));
  }

  @Test
  void aPodWithoutPermittedVictimsWaitsForThePlugin() {
    PostFilterResult result = cycle(pod("p").label("team", "c"));
    assertThat(result.status().message()).contains("2 another team");
    assertThat(result.waitsFor()).containsExactly("SameTeam");
  }

  @Test
  void aRefusedPreemptorWaitsForThePlugin() {
    PostFilterResult result = cycle(pod("p"));
    assertThat(result.status().message()).isEqualTo("preemption: no team");
    assertThat(result.waitsFor()).containsExactly("SameTeam");
  }
}
