package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two pods pass PreEnqueue together; the second is rejected in its cycle and then held by the same plugin. */
class HeldAfterRejectionScenarioTest {
  private static final class OnePod implements PreEnqueuePlugin, PreFilterPlugin, ReservePlugin {
    private static final Status FULL = Status.unschedulable("the team is full");
    private boolean taken;

    @Override
    public String name() {
      return "OnePod";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return taken ? FULL : Status.SUCCESS;
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return taken ? new PreFilterDecision.Reject(FULL) : PreFilterDecision.SKIP;
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
      taken = true;
      return Status.SUCCESS;
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
      taken = false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void podIsPendingBecauseOfItsRejectionBeforeAndAfterTheHoldIsPublished(int seconds) {
    Scenario.withNodes(node("n1").cpu("4"))
        .using("OnePod", handle -> new OnePod())
        .arrives(pod("a"), pod("b"))
        .after(Duration.ofSeconds(seconds))
        .then(stage -> {
          assertThat(stage.pod("b"))
              .isPendingBecause("0/1 nodes are available", "the team is full")
              .isRejectedBy("OnePod")
              .isHeldBecause("the team is full");
          assertThatThrownBy(() -> assertThat(stage.pod("b")).isPendingBecause("Insufficient cpu")).isInstanceOf(AssertionError.class);
        })
        .run();
  }
}
