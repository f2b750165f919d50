package io.berth.preemption.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.Handle;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.scenario.Scenario;
import io.berth.services.internal.SchedulerServices;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The switches for messages and for decisions. The cheapest victim hangs in Terminating on n1, and a dearer one runs on n2. */
class ProfileRulesScenarioTest {
  private static Scenario preemptionBesideHangingPod(Consumer<Handle> setSwitch) {
    return Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("4")).strict()
        .using(DefaultPreemption.NAME, handle -> {
          setSwitch.accept(handle);
          return DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT).create(handle);
        })
        .running(pod("hanging").cpu("4").priority(1).terminationGracePeriodSeconds(30).on("n1"),
            pod("dearer").cpu("4").priority(2).on("n2"))
        .when("the kubelets stop", stage -> stage.world().kubelets().stop())
        .when("the pod on n1 is deleted", stage -> stage.delete("hanging"))
        .after(Duration.ofMinutes(2))
        .arrives(pod("preemptor").cpu("4").priority(9))
        .after(Duration.ofSeconds(2));
  }

  @Test
  void aPlainProfileWaitsForTheHangingPodAsUpstream() {
    preemptionBesideHangingPod(handle -> {})
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n1"))
        .run();
  }

  @Test
  void aProfileWithOnlyTheMessagesStillChoosesUpstreamsVictim() {
    preemptionBesideHangingPod(handle -> SchedulerServices.of(handle).refusals.enableFor(handle.profileName()))
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n1"))
        .run();
  }

  @Test
  void aProfileWithOnlyTheRulesEvictsTheDearerPod() {
    preemptionBesideHangingPod(
        handle -> SchedulerServices.of(handle).rules.update(rules -> rules.withAllProfileRules(handle.profileName())))
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n2").evictsExactly("dearer"))
        .run();
  }
}
