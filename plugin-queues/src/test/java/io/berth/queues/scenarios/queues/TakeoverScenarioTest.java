package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scheduler that starts while the victims of its predecessor terminate, or have just gone. */
class TakeoverScenarioTest {
  private static final Duration TERMINATION = Duration.ofSeconds(25);

  private static Scenario slowly(Scenario scenario) {
    return scenario.kubelets(options -> options.withTerminationDelay(TERMINATION));
  }

  private static Consumer<Stage> holds(String... requests) {
    return stage -> assertThat(requireNonNull(stage.world().scheduler()).room().reservations())
        .map(reservation -> reservation.request().toString()).containsExactly(requests);
  }

  @Test
  void aPreemptorKeepsItsRoomInTheQueue() {
    slowly(cluster(2, 1)).with(queue("a", "", 3).withLimit("gpu", 3))
        .running(in("a", "low", 1).on("n0")).arrives(in("a", "high", 2).priority(9)).after(SETTLE).then(evicted("low"))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .then(holds("resumed preemption for default/high on n0, victim default/low"))
        .arrives(in("a", "other", 1)).then(stage -> assertThat(stage.pod("other")).isPending())
        .after(SETTLE).then(evicted("low")).then(stage -> assertThat(stage.pod("high")).isOn("n0")).run();
  }

  /** At the restart one victim is gone, and its replacement fits under the limit. The preemptors can use only node n0. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, n0, false", "1, n0, true", "1, n1, false", "1, n1, true", "2, n0, false", "2, n0, true", "2, n1, false", "2, n1, true"})
  void aPreemptionAtALimitKeepsItsRoomInTheQueue(int members, String nodeOfVictims, boolean reclaim) {
    slowly(cluster(FairShareSettings.kai(Map.of("reclaim", reclaim)), 4, 2))
        .using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true))).using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .with(queue("a", "", 2).withLimit("gpu", 2), KaiPodGroup.of("default", "high", "a").withMinMember(members))
        .running(in("a", "quick", 1).terminationGracePeriodSeconds(1).on(nodeOfVictims),
            in("a", "slow", 1).on(nodeOfVictims))
        .when("n1 is cordoned", stage -> stage.changeNode("n1", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .arrives(IntStream.range(0, members)
            .mapToObj(i -> in("a", "high" + i, 2 / members).priority(9).annotation(KaiPodGroup.ANNOTATION, "high"))
            .toArray(PodFixture[]::new))
        .after(SETTLE).then(evicted("quick", "slow"))
        .arrives(in("a", "replacement", 1))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .after(TERMINATION).then(evicted("quick", "slow")).then(placed("high", members)).then(holds()).run();
  }

  /** The victims are gone after 30 s of outage, so that nothing but the nomination is left of the reclaim. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 0", "false, 30", "true, 0", "true, 30"})
  void aReclaimKeepsItsRoomAgainstAHigherPriorityOfTheQueueThatGave(boolean respectBudgets, int outageSeconds) {
    slowly(cluster(FairShareSettings.kai(Map.of("respectBudgets", respectBudgets)), 2, 2)).with(queue("a", "", 2), queue("b", "", 0))
        .running(in("b", "b0", 1).on("n0"), in("b", "b1", 1).on("n0"), in("b", "b2", 2).priority(50).on("n1"))
        .arrives(in("a", "winner", 2)).after(SETTLE).then(evicted("b0", "b1"))
        .when("the scheduler crashes", Stage::crashScheduler)
        .arrives(in("b", "replacement", 1).priority(40), pod("no-queue").request(SharedCluster.GPU, "1").priority(40))
        .after(Duration.ofSeconds(outageSeconds))
        .when("another one starts", Stage::startScheduler)
        .after(TERMINATION).then(evicted("b0", "b1")).then(stage -> assertThat(stage.pod("winner")).isOn("n0")).then(holds()).run();
  }

  @Test
  void evictionsThatTheEarlierSchedulerLeftOutAreMadeOnTheSameNode() {
    Pod marked = in("b", "b0", 1).on("n0").obj().edit().editOrNewStatus()
        .addNewCondition().withType("DisruptionTarget").withStatus("True").withReason("PreemptionByScheduler").endCondition()
        .endStatus().build();
    slowly(cluster(2, 2)).with(queue("a", "", 2), queue("b", "", 0))
        .when("no scheduler runs", Stage::crashScheduler).with(marked)
        .running(in("b", "b1", 1).on("n0"), in("b", "b2", 1).on("n1"), in("b", "b3", 1).on("n1"))
        .when("one of two victims was deleted", stage -> stage.cluster().delete(ObjectRef.of(ResourceKind.PODS, stage.cluster().pod("b0"))))
        .arrives(in("a", "winner", 2).nominatedNodeName("n0"))
        .when("a scheduler starts", Stage::startScheduler)
        .after(SETTLE).then(evicted("b1")).after(TERMINATION).then(stage -> assertThat(stage.pod("winner")).isOn("n0")).run();
  }

  /** Schedulers of earlier releases wrote the same text, so it must not change. */
  @Test
  void aPreemptedPodIsMarkedWithTheTextByWhichTheNextSchedulerKnowsIt() {
    slowly(cluster(1)).running(pod("low").request(SharedCluster.GPU, "1").on("n0"))
        .arrives(pod("high").request(SharedCluster.GPU, "1").priority(9)).after(SETTLE)
        .then(stage -> assertThat(stage.cluster().pod("low").getStatus().getConditions()).anySatisfy(condition -> assertThat(
            condition.getType() + " " + condition.getReason() + " " + condition.getMessage())
            .isEqualTo("DisruptionTarget PreemptionByScheduler default-scheduler: preempting to accommodate a higher priority pod")))
        .run();
  }

  /** A nominee of priority 1 on a node of two GPUs, where a pod of priority 5 terminates with this condition. */
  private static Scenario nomineeBeside(String reason, String message, int gpusOfNominee) {
    return slowly(cluster(2)).running(pod("leaving").request(SharedCluster.GPU, "1").priority(5).on("n0")).after(SETTLE)
        .when("no scheduler runs", Stage::crashScheduler)
        .when("the victim was marked", stage -> stage.cluster().updateStatus(ResourceKind.PODS, stage.cluster().pod("leaving").edit()
            .editStatus().addNewCondition().withType("DisruptionTarget").withStatus("True").withReason(reason).withMessage(message)
            .endCondition().endStatus().build()))
        .when("the victim was deleted", stage -> stage.cluster().delete(stage.cluster().pod("leaving")))
        .arrives(pod("nominee").request(SharedCluster.GPU, "" + gpusOfNominee).priority(1).nominatedNodeName("n0"),
            pod("higher").request(SharedCluster.GPU, "1").priority(3).preemptionPolicy("Never"))
        .when("a scheduler starts", Stage::startScheduler);
  }

  @Test
  void aNomineeHoldsTheRoomOfAPlanAgainstThePriorityOfItsVictim() {
    nomineeBeside("EvictionByEvictionAPI", "Eviction API: evicting", 2)
        .then(stage -> assertThat(stage.pod("higher")).isPendingBecause("room reserved for a preemption"))
        .after(TERMINATION).after(SETTLE).then(stage -> assertThat(stage.pod("nominee")).isOn("n0")).run();
  }

  @Test
  void aNomineeAdoptsNoVictimThatItCannotHavePreemptedAndNoneIfItDoesNotFit() {
    nomineeBeside("PreemptionByScheduler", "other: preempting to accommodate a higher priority pod", 2)
        .then(stage -> assertThat(stage.pod("higher")).isOn("n0")).run();
    nomineeBeside("EvictionByEvictionAPI", "Eviction API: evicting", 3).then(stage -> assertThat(stage.pod("higher")).isOn("n0")).run();
  }
}
