package io.berth.app.internal.simulate.preemption;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job preempts on a node from which a reclaim is still evicting a borrower. */
@Tag("queues")
class PreemptionBesideWinnerScenarioTest {
  @TempDir private Path folder;

  private GpuOutcome play(boolean claims, int ownGrace) throws IOException {
    String grace = "terminationGracePeriodSeconds: " + ownGrace;
    GpuStory story = (claims ? GpuStory.nodeWithClaims().template("gpu-2", "deviceClassName: gpu, count: 2") : GpuStory.nodes(1))
        .queue("a", 6).queue("b", 2).queue("guests", 0)
        .at("0s", job("borrower", "guests", 2))
        .at("0s", job("kept", "a", 1).priority("urgent").pods(2), job("old", "a", 1).pods(3).spec(grace))
        .at("10m", job("young", "a", 1).spec(grace)).at("20m", job("owner", "b", 2)).at("20m10s", job("mine", "a", 1).priority("urgent"));
    return GpuOutcome.of(story, "30m", folder);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWinnerAndItsVictimDoNotBothCount(boolean claims) throws IOException {
    GpuOutcome outcome = play(claims, 30);

    assertThat(outcome.minutes("preempted", "young")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "old")).isEmpty();
    assertThat(outcome.starts("owner")).containsExactly(20);
    assertThat(outcome.starts("mine")).containsExactly(20);
  }

  @Test
  void thePreemptorEvictsOnceAlthoughItsVictimStopsBeforeTheBorrower() throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("a", 6).queue("b", 2).queue("guests", 0).at("0s", job("borrower", "guests", 2))
        .at("0s", job("low", "a", 1).pods(6).priority("best-effort").podsAnnotated("berth.io/simulated-stop-time: 2s"))
        .at("20m", job("owner", "b", 2)).at("20m10s", job("mine", "a", 1));
    GpuOutcome outcome = GpuOutcome.of(story, "25m", folder);

    assertThat(outcome.minutes("preempted", "low")).containsExactly(20);
    assertThat(outcome.starts("mine")).containsExactly(20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWinnerDoesNotWaitForThePreemptorsVictim(boolean claims) throws IOException {
    GpuOutcome outcome = play(claims, 300);

    assertThat(outcome.minutes("preempted", "old")).isEmpty();
    assertThat(outcome.starts("owner")).containsExactly(20);
    assertThat(outcome.starts("mine")).containsExactly(25);
  }
}
