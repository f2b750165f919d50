package io.berth.queues.scenarios.queues;

import static io.berth.framework.PreemptionEligibility.ELIGIBLE;
import static io.berth.framework.PreemptionEligibility.notEligible;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.ScenarioAssertions;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pods that a limit blocks, and whose victims a user's rule protects. */
@Tag("waiting")
class RuleReasonsScenarioTest {
  private static final String REASON = "a checkpoint is being written";
  private static final VictimEligibility FOR_EVER = (preemptor, victim, node) -> notEligible(REASON);

  private Instant start = Instant.EPOCH;

  private record Rule(VictimEligibility victims) implements PreemptionExtensions {
    @Override
    public String name() {
      return "Rule";
    }

    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return victims;
    }
  }

  private static PodFixture job(String name, String queue) {
    return pod(name).cpu("1").label("kai.scheduler/queue", queue).zeroTerminationGracePeriod();
  }

  private static Scenario cluster(VictimEligibility rule) {
    return Scenario.withNodes(node("n1").cpu("64")).strict().inThisOrderOnly().withStoredState()
        .using(QueueCapacity.NAME, QueueCapacity.factory()).using("Rule", handle -> new Rule(rule));
  }

  private static String message(Stage stage, String pod) {
    return stage.pod(pod).first().message();
  }

  @Test
  void equalPodsAtALimitGiveTheReasonUntilNoLowerPriorityIsLeft() {
    cluster(FOR_EVER).with(KaiQueue.of("ci", "").withLimit("cpu", 3000))
        .running(job("nightly", "ci").on("n1")).running(job("release", "ci").cpu("2").priority(50).on("n1"))
        .arrives(job("fix-0", "ci").cpu("2").priority(50), job("fix-1", "ci").cpu("2").priority(50)).after(ofSeconds(10))
        .then(stage -> assertThat(List.of("fix-0", "fix-1")).allSatisfy(pod -> assertThat(message(stage, pod)).contains("limit", REASON)))
        .when("the lower priority ends", stage -> stage.delete("nightly")).after(ofSeconds(10))
        .then(stage -> assertThat(List.of("fix-0", "fix-1"))
            .allSatisfy(pod -> assertThat(message(stage, pod)).contains("limit").doesNotContain(REASON)))
        .run();
  }

  @Test
  void anAssertionSaysThatAPodHasNoMessageYet() {
    Scenario scenario = cluster(FOR_EVER).using(FairShare.NAME, FairShare.factory()).with(KaiQueue.of("ci", ""))
        .running(job("nightly", "ci").cpu("64").on("n1")).arrives(job("fix", "ci"))
        .then(stage -> ScenarioAssertions.assertThat(stage.pod("fix")).isPendingBecause("Insufficient cpu"));

    assertThatThrownBy(scenario::run).hasMessageContaining("it has no message yet");
  }

  @Test
  void aPodAtItsParentsLimitGivesTheReasonThatStopsItsReclaim() {
    cluster(FOR_EVER).without("PrioritySort").using(FairShare.NAME, FairShare.factory())
        .with(KaiQueue.of("team", "").withQuota("cpu", 1000).withLimit("cpu", 1000), KaiQueue.of("owner", "team").withQuota("cpu", 1000),
            KaiQueue.of("borrower", "team").withQuota("cpu", 0))
        .running(job("borrowed", "borrower").on("n1")).after(ofMinutes(20)).arrives(job("owned", "owner")).after(ofSeconds(10))
        .then(stage -> assertThat(message(stage, "owned")).contains("limit", REASON)).run();
  }

  @Test
  void manyEqualPodsAtALimitEachStartWhenAnotherProtectionEnds() {
    int pods = 12;
    Scenario scenario = cluster(VictimEligibility.byTime(now -> (preemptor, victim, node) -> {
      Instant end = start.plusSeconds(20 * Long.parseLong(victim.name().substring("low-".length())));
      return now.isBefore(end) ? notEligible(REASON, end) : ELIGIBLE;
    })).with(KaiQueue.of("ci", "").withLimit("cpu", 1000 * pods));
    IntStream.rangeClosed(1, pods).forEach(i -> scenario.running(job("low-" + i, "ci").on("n1")));
    scenario.when("the time is taken", stage -> start = stage.world().time().now())
        .arrives(IntStream.range(0, pods).mapToObj(i -> job("high-" + i, "ci").priority(50)).toArray(PodFixture[]::new))
        .after(ofSeconds(5));
    for (int ended = 0; ended <= pods; ended++) {
      int expected = ended;
      scenario.then(stage -> assertThat(IntStream.range(0, pods).filter(i -> "n1".equals(stage.pod("high-" + i).first().node())))
          .hasSize(expected)).after(ofSeconds(20));
    }
    scenario.run();
  }
}
