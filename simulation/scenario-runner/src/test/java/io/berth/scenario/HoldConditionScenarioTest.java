package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.simulator.faults.WatchFault;
import io.berth.simulator.faults.WriteFault;
import org.junit.jupiter.api.Test;

/** The condition of a held pod stays true when writes fail and watches lag. */
class HoldConditionScenarioTest {
  private final Quota quota = new Quota();
  private final Scenario held = Scenario.withNodes(node("n1").cpu("1")).using(quota).inThisOrderOnly();

  private static final class Quota implements PreEnqueuePlugin {
    Status verdict = Status.unschedulable("full");

    @Override
    public String name() {
      return "Quota";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return verdict;
    }
  }

  private void decide(Stage stage, Status verdict) {
    quota.verdict = verdict;
    stage.world().activate(stage.pod("p").first().object());
  }

  @Test
  void failedWriteIsRepeated() {
    held.arrives(pod("p"))
        .then(stage -> assertThat(stage.pod("p")).isHeldBecause("Quota: full"))
        .when("the next write fails", stage -> stage.faults().arm(WriteFault.failing().atMost(1)))
        .after(ofSeconds(9))
        .then(stage -> assertThatThrownBy(() -> assertThat(stage.pod("p")).isPendingBecause("full")).hasMessageContaining("not written"))
        .after(ofSeconds(1))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("held in PreEnqueue by Quota: full"))
        .run();
  }

  @Test
  void unschedulableIsRestoredAlthoughTheHoldHasNotBeenEchoed() {
    quota.verdict = Status.SUCCESS;
    held.arrives(pod("p").cpu("2"))
        .when("the watch lags", stage -> stage.faults().arm(WatchFault.late(ofSeconds(60))))
        .when("the quota is used up", stage -> decide(stage, Status.unschedulable("full")))
        .after(ofSeconds(5))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("Quota: full"))
        .when("the quota is free", stage -> decide(stage, Status.SUCCESS))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("Insufficient cpu"))
        .run();
  }
}
