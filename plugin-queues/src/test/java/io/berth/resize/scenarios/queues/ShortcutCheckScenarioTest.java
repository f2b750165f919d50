package io.berth.resize.scenarios.queues;

import static io.berth.resize.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.resize.scenarios.queues.SharedCluster.cluster;
import static io.berth.resize.scenarios.queues.SharedCluster.in;
import static io.berth.resize.scenarios.queues.SharedCluster.queue;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import org.junit.jupiter.api.Test;

/** The module's scenarios run with the check of shortcuts, so a question with an effect fails them. */
final class ShortcutCheckScenarioTest {
  private static final class OneToken implements PreemptionExtensions {
    private boolean isUsed;

    @Override
    public String name() {
      return "OneToken";
    }

    @Override
    public PreemptionEligibility mayPreempt(PodInfo preemptor) {
      boolean wasUsed = isUsed;
      isUsed = true;
      return wasUsed ? PreemptionEligibility.notEligible("the token is used") : PreemptionEligibility.ELIGIBLE;
    }
  }

  @Test
  void aQuestionThatUsesUpATokenIsFound() {
    Scenario scenario = cluster(1).using("OneToken", handle -> new OneToken()).with(queue("a", "", 1))
        .running(in("a", "low", 1).on("n0")).arrives(in("a", "high", 1).priority(50)).after(SETTLE);
    assertThatThrownBy(scenario::run).hasMessageContaining("mayPreempt of OneToken").hasMessageContaining("asking again");
  }
}
