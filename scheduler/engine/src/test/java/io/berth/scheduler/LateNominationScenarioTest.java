package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.preBind;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.scheduler.fake.SchedulerHarness;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The nomination of a pod in PreBind. All pods wait there for the same work, and only the node {@code n1} has room. */
class LateNominationScenarioTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final CompletableFuture<Status> work = new CompletableFuture<>();
  private final SchedulerHarness harness = new SchedulerHarness(profile("default-scheduler")
      .enable("Cpu", _ -> cpuFilter("Cpu"))
      .enable("Work", _ -> preBind("Work", PreFlightDecision.run(), (_, _) -> work))
      .build())
      .given(node("n1").cpu("100").obj(), node("full").cpu("0").obj());

  private void givenPods(int count) {
    for (int i = 0; i < count; i++) {
      harness.given(pod("p" + i).cpu("1").obj());
    }
  }

  private void endWork(Status status) {
    work.complete(status);
    harness.run();
  }

  private List<String> writtenNominations() {
    return harness.cluster.patches().stream().map(PodStatusPatch::nominatedNodeName).filter(Objects::nonNull).toList();
  }

  @Test
  void aPreBindOfLessThanASecondWritesNothingAndLeavesNoTimer() {
    givenPods(1);
    harness.advance(SECOND.minus(MOMENT));

    endWork(Status.SUCCESS);

    assertThat(harness.nodeOf("p0")).isEqualTo("n1");
    assertThat(harness.cluster.patches()).isEmpty();
    assertThat(harness.time.waitingTimers()).isZero();
  }

  @Test
  void aPreBindThatEndsAtOnceLeavesNoTimer() {
    endWork(Status.SUCCESS);

    givenPods(1);

    assertThat(harness.nodeOf("p0")).isEqualTo("n1");
    assertThat(harness.time.waitingTimers()).isZero();
  }

  @Test
  void aPodIsNominatedOnceAfterASecond() {
    givenPods(1);

    harness.advance(SECOND);
    assertThat(writtenNominations()).containsExactly("n1");

    harness.advance(Duration.ofMinutes(1));
    assertThat(writtenNominations()).containsExactly("n1");
  }

  @Test
  void aSlowBindingCausesNoNomination() {
    var _ = harness.cluster.holdNextBinding();
    givenPods(1);

    endWork(Status.SUCCESS);
    harness.advance(SECOND);

    assertThat(harness.cluster.bindings()).containsExactly("p0>n1");
    assertThat(writtenNominations()).isEmpty();
  }

  @Test
  void theBindingWaitsForANominationInFlight() {
    Runnable answer = harness.cluster.holdAnswersToPatches();
    givenPods(1);
    harness.advance(SECOND);

    endWork(Status.SUCCESS);
    assertThat(harness.cluster.bindings()).isEmpty();
    answer.run();

    assertThat(harness.run().nodeOf("p0")).isEqualTo("n1");
  }

  @Test
  void aNominationToAnotherNodeIsCorrectedAtOnce() {
    harness.given(pod("p").cpu("1").nominatedNodeName("full").obj());

    assertThat(writtenNominations()).containsExactly("n1");
  }

  @Test
  void anEarlyFailureIsNotFollowedByANomination() {
    givenPods(1);
    harness.advance(SECOND.minus(MOMENT));

    endWork(Status.error("no disk"));
    harness.advance(MOMENT);

    assertThat(harness.cluster.conditionMessage("p0")).contains("no disk");
    assertThat(writtenNominations()).isEmpty();
  }

  @Test
  void aLateFailureClearsTheNomination() {
    givenPods(1);
    harness.advance(SECOND);

    endWork(Status.error("no disk"));

    assertThat(writtenNominations()).containsExactly("n1", "");
  }

  @Test
  void aDeletedPodWhosePluginIgnoresTheCancellationIsNotNominated() {
    givenPods(1);

    harness.without(harness.cluster.pod("p0")).advance(SECOND);

    assertThat(harness.cluster.patches()).isEmpty();
  }

  @Test
  void aBusyServerGetsOnlyEightNominationsBeforeTheBindings() {
    Runnable answer = harness.cluster.holdAnswersToPatches();
    givenPods(30);
    harness.advance(SECOND);

    endWork(Status.SUCCESS);
    answer.run();

    assertThat(harness.run().cluster.bindings()).hasSize(30);
    assertThat(writtenNominations()).hasSize(8);
  }

  @Test
  void aFailureDropsTheNominationsThatWaitTheirTurn() {
    Runnable answer = harness.cluster.holdAnswersToPatches();
    givenPods(30);
    harness.advance(SECOND);

    endWork(Status.error("no disk"));
    answer.run();

    assertThat(harness.run().cluster.podNames())
        .allMatch(name -> harness.cluster.pod(name).getStatus().getNominatedNodeName() == null);
    assertThat(writtenNominations()).filteredOn("n1"::equals).hasSize(8);
  }

  @Test
  void theReportOfALongWaitDoesNotReplaceANominationThatWaitsItsTurn() {
    Runnable answer = harness.cluster.holdAnswersToPatches();
    givenPods(30);
    harness.advance(Duration.ofSeconds(10));

    answer.run();

    assertThat(harness.run().cluster.conditionMessage("p29")).contains("Work");
    assertThat(writtenNominations()).hasSize(30).containsOnly("n1");
  }
}
