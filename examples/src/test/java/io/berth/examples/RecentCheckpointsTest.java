package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.preemption.PreemptionRules;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class RecentCheckpointsTest {
  private static final String REASON = "a checkpoint is less than ten minutes old";

  private static DefaultProfile.Builder profile() {
    return DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).preemption(PreemptionRules.UPSTREAM.andVictim(RecentCheckpoints.RULE));
  }

  private static PodFixture training(Instant checkpoint) {
    return pod("train").cpu("4").annotation("example.com/checkpoint", checkpoint.toString()).zeroTerminationGracePeriod().on("n1");
  }

  private static Scenario urgentMeetsACheckpoint(Profile profile) {
    return Scenario.withNodes(node("n1").cpu("4")).withProfile(profile)
        .when("a job has saved its work a minute ago", stage -> stage.create(training(stage.world().time().now().minusSeconds(60)).obj()))
        .arrives(pod("urgent").cpu("4").priority(100));
  }

  @Test
  void aPreemptorStartsTenMinutesAfterTheCheckpoint() {
    urgentMeetsACheckpoint(profile().build())
        .after(Duration.ofMinutes(9).minusSeconds(1)).then(stage -> assertThat(stage.pod("urgent")).isPendingBecause(REASON))
        .after(Duration.ofSeconds(5)).then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("train")).run();
  }

  @Test
  void aPodWithoutACheckpointIsEvictedAtOnce() {
    Scenario.withNodes(node("n1").cpu("4")).withProfile(profile().build())
        .running(pod("web").cpu("4").zeroTerminationGracePeriod().on("n1"))
        .arrives(pod("urgent").cpu("4").priority(100)).after(Duration.ofSeconds(5))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1")).run();
  }

  @Test
  void theRulesOfTwoCallsOfPreemptionBothApply() {
    PreemptionRules second = PreemptionRules.UPSTREAM.andVictim((preemptor, victim, node) -> PreemptionEligibility.notEligible("frozen"));
    urgentMeetsACheckpoint(profile().preemption(second).build())
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(stage.pod("urgent")).isPendingBecause(REASON))
        .after(Duration.ofMinutes(9)).then(stage -> assertThat(stage.pod("urgent")).isPendingBecause("frozen")).run();
  }

  @Test
  void aFitCheckAsksTheRuleAtTheTimeOfItsClock() throws InterruptedException {
    Instant checkpoint = Instant.parse("2020-01-01T12:00:00Z");
    var now = new AtomicReference<>(checkpoint.plusSeconds(599));
    FitQuestion question = FitQuestion.ofPods(List.of(pod("urgent").cpu("4").priority(100).obj())).withPreemption();
    try (FitCheck check =
        FitCheck.builder().profile(profile().build()).clock(now::get)
            .load(List.of(node("n1").cpu("4").obj(), training(checkpoint).obj()))) {
      FitAnswer early = check.ask(question);
      assertThat(early.allFit()).isFalse();
      assertThat(early.pods().get(0).reason()).contains(REASON);

      now.set(checkpoint.plusSeconds(600));
      assertThat(check.ask(question).allFit()).isTrue();
    }
  }
}
