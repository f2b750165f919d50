package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DevicePreemptions.SETTLED;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.VICTIMS_ARE_GONE;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.reserveFor;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.withNodes;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;

import io.berth.framework.CycleState;
import io.berth.framework.NominationExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.ScenarioExtension;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whatever keeps a preemptor from its devices or from preempting again, its end is told. Source: KEP-5690, and what it leaves open. */
@ExtendWith(ScenarioExtension.class)
class WaitingPreemptorsScenarioTest {
  /** Neither victim's claim is deallocated after all, so both preemptors must learn that their nominations are of no use. */
  @Test
  void allThatAreNominatedToTheNodeAreToldWhenTheLastClaimThereIsTakenOver() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1", "d2"))
        .with(claim("c1", "gpu", 1), claim("c2", "gpu", 1), claim("cp", "gpu", 1), claim("cq", "gpu", 1))
        .arrives(user("v1", 0, "c1"), user("v2", 5, "c2"))
        .after(Duration.ofSeconds(5))
        .arrives(user("p", 100, "cp"))
        .after(VICTIMS_ARE_GONE)
        .arrives(user("q", 100, "cq"))
        .then(stage -> assertThat(stage.pod("q")).isNominatedTo("n").evictsExactly("v1", "v2"))
        .after(VICTIMS_ARE_GONE)
        .when("somebody takes to the first claim", stage ->
            reserveFor(stage, "c1", new ResourceClaimConsumerReference(null, "stranger", "pods", "stranger")))
        .after(SETTLED)
        .then(stage -> assertThat(stage.pod("p")).isNominatedTo("n").isPending())
        .when("somebody takes to the second one", stage ->
            reserveFor(stage, "c2", new ResourceClaimConsumerReference(null, "stranger", "pods", "stranger")))
        .after(SETTLED)
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("preemption: 0/1 nodes"))
        .then(stage -> assertThat(stage.pod("q")).isPendingBecause("preemption: 0/1 nodes"))
        .run();
  }

  /** Cannot take note of one pod's nomination. */
  private record Forgetful(String pod) implements NominationExtensions {
    @Override
    public String name() {
      return "Forgetful";
    }

    @Override
    public Object prepareNomination(CycleState state, PodInfo nominated, String nodeName, List<PodInfo> victims) {
      if (nominated.name().equals(pod)) {
        throw new IllegalStateException("no memory for " + pod);
      }
      return "data";
    }
  }

  /** Nobody is evicted, then, and no claim is released. */
  @Test
  void aPreemptionThatIsNotBegunKeepsNobodyWaiting() {
    DevicePreemptions.withNodes(node("n").cpu("4")).allowPluginExceptions()
        .using("Forgetful", handle -> new Forgetful("both"))
        .with(slice("n", "d1", "d2"))
        .with(claim("c1", "gpu", 1), claim("c2", "gpu", 1), claim("two", "gpu", 2), claim("cq", "gpu", 1))
        .withClaimController()
        .arrives(user("v1", 0, "c1"), user("v2", 5, "c2"))
        .after(Duration.ofSeconds(5))
        .arrives(user("both", 100, "two"))
        .then(stage -> assertThat(stage.pod("both")).isPendingBecause("no memory for both").evictsNobody())
        .arrives(user("q", 100, "cq"))
        .after(VICTIMS_ARE_GONE)
        .then(stage -> assertThat(stage.pod("q")).isOn("n").evictsExactly("v1"))
        .run();
  }
}
