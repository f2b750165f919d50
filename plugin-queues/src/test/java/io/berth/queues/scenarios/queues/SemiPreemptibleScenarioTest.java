package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scheduler.Scheduler;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A semi-preemptible gang of queue {@code b} that needs two pods, and whose status names no core. */
@Tag("gangs")
final class SemiPreemptibleScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private static Scenario cluster(int gpus, int quotaOfGang) {
    return SharedCluster.cluster(gpus).using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .with(queue("a", "", gpus), queue("b", "", quotaOfGang), gang("b"));
  }

  private static KaiPodGroup gang(String queue) {
    return KaiPodGroup.of("default", "job", queue).withMinMember(2).withPreemptibility("semi-preemptible");
  }

  private static PodFixture member(PodFixture pod) {
    return pod.annotation(KaiPodGroup.ANNOTATION, "job");
  }

  private static PodFixture[] members(int count) {
    return many("b", count, SemiPreemptibleScenarioTest::member);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aReclaimTakesThePodsThatBorrowBeyondTheMinimum(int quota) {
    cluster(5, quota).arrives(members(5)).after(LONG).then(placed("b", 5)).arrives(many("a", 5)).after(LONG)
        .then(placed("b", quota)).then(placed("a", 5 - quota)).run();
  }

  @Test
  void anUrgentJobOfTheQueueEvictsTheLaterPodsButNotTheMinimum() {
    cluster(4, 4).arrives(member(in("b", "y", 1)), member(in("b", "z", 1))).after(SETTLE).arrives(members(2)).after(LONG)
        .arrives(in("b", "whole", 4).priority(9)).after(LONG).then(evicted())
        .when("it is withdrawn", stage -> stage.delete("whole")).arrives(in("b", "half", 2).priority(9)).after(LONG)
        .then(evicted("b0", "b1")).then(placed("half", 1)).run();
  }

  @Test
  void theMinimumWaitsForItsQuota() {
    cluster(4, 1).arrives(members(4)).after(LONG).then(placed("b", 0))
        .then(stage -> assertThat(stage.pod("b0")).isHeldBecause("NonPreemptibleOverQuota"))
        .when("the quota rises", stage -> stage.update(queue("b", "", 2))).after(SETTLE).then(placed("b", 4)).run();
  }

  /** The pods are bound in one second, and the name of the large one sorts first. */
  @Test
  void aLargeBorrowerStaysOutOfTheCoreWhileSmallPodsThatStartedWithItSuffice() {
    cluster(7, 2).arrives(member(in("b", "b-large", 4)), member(in("b", "b0", 1)), member(in("b", "b1", 1)), member(in("b", "b2", 1)))
        .after(LONG).then(placed("b", 4)).when("a pod of the core ends", stage -> stage.delete("b0")).after(LONG)
        .arrives(in("a", "owner", 5)).after(LONG).then(evicted("b-large")).then(placed("owner", 1)).run();
  }

  /** The large pod is bound so soon after the small ones that only the scheduler's memory shows it as a borrower. */
  private static Scenario withLargeBorrower(int quota) {
    return cluster(8, quota).withStoredState().arrives(members(2)).after(SETTLE).arrives(member(in("b", "large", 6))).after(LONG)
        .when("a pod of the core is deleted", stage -> stage.delete("b0")).after(SETTLE);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aLargeBorrowerStaysReclaimableWhenTheCoreEndsOrIsReplaced(boolean replaced, boolean restarted) {
    Scenario story = withLargeBorrower(2);
    if (replaced) {
      story = story.when("the other is deleted", stage -> stage.delete("b1")).after(SETTLE)
          .arrives(member(in("b", "b2", 1)), member(in("b", "b3", 1))).after(SETTLE);
    }
    if (restarted) {
      story = story.when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(SETTLE);
    }
    story.arrives(in("a", "owner", 6)).after(Duration.ofMinutes(3)).then(evicted("large")).then(placed("owner", 1))
        .then(placed("b", replaced ? 2 : 1)).run();
  }

  @Test
  void noPlanMovesARefusedBorrower() {
    withLargeBorrower(2).then(stage -> {
      Scheduler scheduler = requireNonNull(stage.world().scheduler());
      NodeInfo node = scheduler.updateSnapshot().nodes().getFirst();
      PodInfo large = node.pods().stream().filter(pod -> pod.name().equals("large")).findFirst().orElseThrow();

      assertThat(scheduler.room().refusalsToMove(large, node)).extracting(PreemptionEligibility.NotEligible::reason)
          .containsExactly("pods belong to a gang whose core is incomplete");
    }).run();
  }

  @Test
  void aRefusedBorrowerOfASubgroupIsReclaimedAlone() {
    KaiPodGroup group = gang("b");
    group.setSpec(new KaiPodGroup.Spec("b", "semi-preemptible", null, null, null, List.of(Map.of("name", "w", "minMember", 2)), null));
    UnaryOperator<PodFixture> worker = pod -> member(pod).label("kai.scheduler/subgroup-name", "w");

    cluster(8, 2).when("the gang gets a subgroup", stage -> stage.update(group)).arrives(many("b", 2, worker)).after(SETTLE)
        .arrives(worker.apply(in("b", "large", 6))).after(LONG).when("a pod of the core is deleted", stage -> stage.delete("b0"))
        .after(SETTLE).arrives(in("a", "owner", 6)).after(Duration.ofMinutes(3)).then(evicted("large")).then(placed("owner", 1)).run();
  }

  @Test
  void aRefusedBorrowerJoinsWhenTheQuotaRisesAndStaysWhenItFalls() {
    withLargeBorrower(2).when("the quota rises", stage -> stage.update(queue("b", "", 7))).after(SETTLE)
        .when("it falls", stage -> stage.update(queue("b", "", 2))).after(SETTLE)
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(SETTLE)
        .arrives(in("a", "owner", 6)).after(LONG).then(evicted()).then(placed("owner", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"2, false", "2, true", "4, false", "4, true"})
  void aRaisedMinimumProtectsBorrowersOnlyWithinTheQuota(int quota, boolean restarted) {
    Scenario story = cluster(4, quota).withStoredState().arrives(members(4)).after(LONG)
        .when("the minimum is raised", stage -> stage.update(gang("b").withMinMember(4))).after(SETTLE);
    if (restarted) {
      story = story.when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(SETTLE);
    }
    story.arrives(many("a", 2)).after(Duration.ofMinutes(3)).then(placed("b", quota)).then(placed("a", 4 - quota)).run();
  }

  @Test
  void theOtherPodsBecomeTheCoreWhenTheFirstOnesHaveGone() {
    cluster(4, 4).arrives(members(4)).after(LONG).when("two end", stage -> stage.delete("b0").delete("b1")).after(LONG)
        .arrives(in("b", "urgent", 3).priority(9)).after(LONG).then(evicted()).then(placed("urgent", 0)).run();
  }
}
