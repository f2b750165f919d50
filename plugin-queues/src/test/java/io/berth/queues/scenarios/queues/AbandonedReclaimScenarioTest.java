package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;

import io.berth.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Reclaims that give up their room before it is free. */
class AbandonedReclaimScenarioTest {
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

  /** Node n0 runs the borrower "slow", which takes ten minutes to end. */
  private static Scenario withSlowBorrower(Scenario cluster) {
    return cluster.kubelets(options -> options.withTerminationDelay(GRACE_PERIOD))
        .with(queue("owner", "", 2), queue("borrower", "", 0))
        .running(in("borrower", "slow", 2).terminationGracePeriodSeconds(GRACE_PERIOD.toSeconds()).on("n0"));
  }

  @Test
  void aWinnerWhoseNodeIsCordonedReclaimsAnotherWithoutWaitingForItsVictim() {
    withSlowBorrower(cluster(2, 2)).running(in("borrower", "quick", 2).priority(1).terminationGracePeriodSeconds(1).on("n1"))
        .arrives(in("owner", "winner", 2)).after(SETTLE).then(evicted("slow"))
        .when("its node is cordoned", stage -> stage.changeNode("n0", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .after(Duration.ofSeconds(55)).then(evicted("slow")).after(SETTLE).then(stage -> assertThat(stage.pod("winner")).isOn("n1")).run();
  }

  @Test
  void roomThatIsComingFreePassesFromABorrowerToAnOwnerWithoutAnEviction() {
    withSlowBorrower(cluster(2))
        .when("the running pod is deleted", stage -> stage.cluster().delete(stage.cluster().pod("slow")))
        .arrives(in("borrower", "next", 2)).after(SETTLE).then(stage -> assertThat(stage.pod("next")).isNominatedTo("n0"))
        .arrives(in("owner", "winner", 2)).after(GRACE_PERIOD)
        .then(evicted()).then(stage -> assertThat(stage.pod("winner")).isOn("n0")).run();
  }
}
