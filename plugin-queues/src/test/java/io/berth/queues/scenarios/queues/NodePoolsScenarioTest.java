package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ResourceKind;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Queues on two nodes of four GPUs, each labelled with its name as its node pool. */
final class NodePoolsScenarioTest {
  private static final String POOL = "kai.scheduler/node-pool";

  private static Scenario fleet() {
    return fleet(Map.of("nodePoolLabel", POOL));
  }

  private static Scenario fleet(Map<String, ?> args) {
    return Scenario
        .withNodes(node("h100").label(POOL, "h100").cpu("8").resource(GPU, "4"), node("t4").label(POOL, "t4").cpu("8").resource(GPU, "4"))
        .strict().without(PrioritySort.NAME).using(QueueCapacity.NAME, QueueCapacity.factory(args))
        .using(FairShare.NAME, FairShareSettings.kai()).inThisOrderOnly();
  }

  private static KaiQueue in(String pool, KaiQueue queue) {
    queue.getMetadata().setLabels(Map.of(POOL, pool));
    return queue;
  }

  private static Consumer<Stage> runs(String queue, int pods, String node) {
    return stage -> assertThat(stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getMetadata().getName().startsWith(queue))
        .map(pod -> pod.getSpec().getNodeName()).filter(Objects::nonNull)).hasSize(pods).containsOnly(node);
  }

  private static Consumer<Stage> warned(String reason, int times) {
    return stage -> assertThat(stage.cluster().events()).filteredOn(event -> event.reason().equals(reason)).hasSize(times);
  }

  @Test
  void nothingChangesWhileNoQueueHasTheLabel() {
    fleet().with(queue("a", "", 0)).arrives(many("a", 8)).after(SETTLE).then(placed("a", 8)).then(warned("EmptyNodePool", 0)).run();
  }

  @Test
  void aQueueHasItsParentsPoolOrElseTheNodesOfNoQueuesPool() {
    fleet().with(in("h100", queue("top", "", 0)), queue("a", "top", 0), queue("b", "", 0)).arrives(many("a", 6)).arrives(many("b", 6))
        .after(SETTLE).then(runs("a", 4, "h100")).then(runs("b", 4, "t4")).run();
  }

  @Test
  void anIdlePoolIsNoSurplusForTheQueuesOfAnother() {
    fleet().with(in("h100", queue("a", "", 0)), in("h100", queue("b", "", 0)), in("t4", queue("c", "", 4))).running(many("a", 4, "h100"))
        .arrives(many("b", 4)).after(Duration.ofMinutes(2)).then(runs("a", 2, "h100")).then(runs("b", 2, "h100")).run();
  }

  @Test
  void aDepartmentsUseOfOnePoolDoesNotCountInAnother() {
    fleet()
        .with(queue("x", "", 0), queue("y", "", 0), in("h100", queue("a", "x", 0)), in("h100", queue("b", "y", 0)),
            in("t4", queue("c", "y", 0)))
        .running(many("a", 4, "h100")).running(many("c", 4, "t4")).arrives(many("b", 4)).after(Duration.ofMinutes(2))
        .then(runs("b", 2, "h100")).then(runs("c", 4, "t4")).run();
  }

  /** Department x has the team a on H100s. Department y has b there, and c, which fills the T4s. */
  private static Scenario departments(int quotaOfX, int quotaOfY) {
    return fleet().with(queue("x", "", quotaOfX), queue("y", "", quotaOfY), in("h100", queue("a", "x", 4)), in("h100", queue("b", "y", 4)),
        in("t4", queue("c", "y", 4))).running(many("c", 4, "t4"));
  }

  @Test
  void aDepartmentsUseOfOnePoolDoesNotPutItLastInAnother() {
    departments(4, 4).running(many("a", 3, "h100"))
        .running(pod("service").label("kai.scheduler/preemptibility", "non-preemptible").request(GPU, "1").on("h100"))
        .arrives(SharedCluster.in("a", "a-next", 1), SharedCluster.in("b", "b-next", 1)).after(SETTLE)
        .when("a GPU comes free", stage -> stage.delete("service")).after(Duration.ofMinutes(1)).then(runs("b", 1, "h100"))
        .then(evicted()).run();
  }

  @Test
  void aDepartmentThatFillsOnePoolPassesABorrowersTurnInAnother() {
    departments(1, 4).using(Backfill.NAME, Backfill.factory()).running(SharedCluster.in("a", "a-old", 2).restartPolicy("Never").on("h100"))
        .arrives(SharedCluster.in("a", "large", 3)).after(Duration.ofMinutes(6))
        .then(stage -> assertThat(stage.pod("large")).isPendingBecause("room is held for this job"))
        .arrives(many("b", 2)).after(Duration.ofMinutes(1)).then(runs("b", 2, "h100")).then(evicted()).run();
  }

  @Test
  void aPodOutsideItsPoolIsNotEvictedAndLeavesTheRestToBeShared() {
    fleet().with(in("h100", queue("a", "", 0)), in("h100", queue("b", "", 0)), in("t4", queue("c", "", 0)))
        .running(many("c", 2, "h100")).running(many("a", 2, "h100")).arrives(many("b", 2)).after(Duration.ofMinutes(2))
        .then(runs("c", 2, "h100")).then(runs("a", 1, "h100")).then(runs("b", 1, "h100")).run();
  }

  @Test
  void waitingPodsFollowAChangedLabelAndRunningOnesStay() {
    fleet().with(in("h100", queue("a", "", 0))).arrives(many("a", 6)).after(SETTLE).then(runs("a", 4, "h100"))
        .when("the queue moves", stage -> stage.cluster().update(in("t4", queue("a", "", 0))))
        .after(SETTLE)
        .then(placed("a", 6)).then(evicted()).run();
  }

  @Test
  void aPoolWithoutNodesGetsOneWarning() {
    fleet().with(in("b200", queue("a", "", 0)), in("b200", queue("b", "", 0))).arrives(many("a", 1)).after(SETTLE)
        .then(placed("a", 0)).then(warned("EmptyNodePool", 1)).run();
  }

  @Test
  void kaisLabelMakesPoolsUnlessTheArgumentIsEmpty() {
    fleet(Map.of()).with(in("h100", queue("a", "", 0)), in("t4", queue("b", "", 0))).arrives(many("a", 8)).after(SETTLE)
        .then(placed("a", 4)).run();
    fleet(Map.of("nodePoolLabel", "")).with(in("h100", queue("a", "", 0)), in("t4", queue("b", "", 0))).arrives(many("a", 8)).after(SETTLE)
        .then(placed("a", 8)).run();
  }

  @Test
  void invalidArgumentsAreNamed() {
    assertThatThrownBy(() -> QueueCapacity.factory(Map.of("nodePoolLabel", "node pool", "extraResources", List.of("tpu"))))
        .hasMessageContainingAll("nodePoolLabel", "extraResources[0]");
  }
}
