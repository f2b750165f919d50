package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.simulator.RecordedEvent;
import io.berth.simulator.ResizeRule;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The options for evictions in queues, and the rules that all causes share. */
class QueueEvictionsScenarioTest {
  private static Scenario atLimit(boolean preempt, int limit, int... gpus) {
    NodeFixture[] nodes = IntStream.range(0, gpus.length)
        .mapToObj(i -> node("n" + i).cpu("8").resource(SharedCluster.GPU, "" + gpus[i])).toArray(NodeFixture[]::new);
    return Scenario.withNodes(nodes).strict().using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", preempt)))
        .with(queue("a", "", 0).withLimit("gpu", limit), queue("b", "", 0)).inThisOrderOnly();
  }

  @Test
  void aPodAtTheLimitPreemptsBehindAnEqualOneThatLacksQuota() {
    atLimit(true, 1, 2)
        .with(KaiPodGroup.of("default", "firm", "a").withPreemptibility("non-preemptible"), KaiPodGroup.of("default", "soft", "a"))
        .running(in("a", "low", 1).priority(1).on("n0"))
        .arrives(in("a", "first", 1).priority(10).annotation(KaiPodGroup.ANNOTATION, "firm"),
            in("a", "second", 1).priority(10).annotation(KaiPodGroup.ANNOTATION, "soft"))
        .after(SETTLE).then(evicted("low")).then(placed("second", 1)).run();
  }

  @Test
  void aPodAtTheLimitPreemptsTheLowestPrioritiesOfItsQueueOnSeveralNodes() {
    atLimit(true, 3, 1, 1, 1, 2)
        .running(in("a", "a0", 1).priority(1).on("n0"), in("a", "a1", 1).priority(5).on("n1"), in("a", "a2", 1).priority(2).on("n2"))
        .arrives(in("a", "big", 2).priority(10)).after(SETTLE).then(evicted("a0", "a2")).then(placed("big", 1)).run();
  }

  @Test
  void aPodAtTheLimitTakesTheVictimThatAlsoFreesANode() {
    atLimit(true, 3, 1, 2).running(in("a", "small", 1).priority(1).on("n0"), in("a", "large", 2).priority(2).on("n1"))
        .arrives(in("a", "big", 2).priority(10)).after(SETTLE).then(evicted("large")).then(placed("big", 1)).run();
  }

  @Test
  void noPodIsPreemptedAtTheLimitWithoutTheArgumentOrForAnEqualPriorityOrWithoutANode() {
    atLimit(false, 1, 2).running(in("a", "a0", 1).on("n0")).arrives(in("a", "new", 1).priority(10)).after(SETTLE).then(evicted()).run();
    atLimit(true, 1, 2).running(in("a", "a0", 1).on("n0")).arrives(in("a", "new", 1)).after(SETTLE).then(evicted()).run();
    atLimit(true, 2, 2).running(in("a", "a0", 1).on("n0"), in("b", "b0", 1).on("n0"))
        .arrives(in("a", "new", 2).priority(10)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void twoPodsAtTheLimitPreemptOneVictimEach() {
    atLimit(true, 3, 8).running(many("a", 3, "n0")).arrives(in("a", "new0", 1).priority(10), in("a", "new1", 1).priority(10))
        .after(SETTLE).then(stage -> assertThat(stage.world().removed()).hasSize(2)).then(placed("new", 2)).run();
  }

  @Test
  void aPodGroupAtTheLimitLosesAllItsPods() {
    atLimit(true, 2, 8).with(KaiPodGroup.of("default", "gang", "a").withMinMember(2))
        .running(many("a", 2, pod -> pod.on("n0").annotation(KaiPodGroup.ANNOTATION, "gang")))
        .arrives(in("a", "new", 1).priority(10)).after(SETTLE).then(evicted("a0", "a1")).then(placed("new", 1)).run();
  }

  @Test
  void aPodAtTheLimitPreemptsWhenTheMinimumRunTimeIsOver() {
    atLimit(true, 1, 2).without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai(Map.of("defaultPreemptMinRuntime", "2m")))
        .arrives(in("a", "a0", 1)).after(SETTLE).arrives(in("a", "new", 1).priority(10)).after(SETTLE).then(evicted())
        .after(Duration.ofMinutes(2)).then(evicted("a0")).then(placed("new", 1)).run();
  }

  @Test
  void aPodAtTheLimitWaitsOnceForASlowPodOnAnotherNode() {
    List<Reservation> requests = new ArrayList<>();
    atLimit(true, 2, 1, 2).kubelets(options -> options.withTerminationDelay(Duration.ofMinutes(2)))
        .running(in("a", "slow", 1).terminationGracePeriodSeconds(300).on("n0"))
        .when("slow is deleted", stage -> stage.cluster().delete(stage.cluster().pod("slow"))).after(SETTLE)
        .arrives(in("a", "big", 2).priority(10)).after(SETTLE)
        .then(stage -> requests.addAll(stage.world().scheduler().room().reservations())).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(requests).extracting(Reservation::state).containsExactly(Reservation.State.BOUND)).run();
  }

  @Test
  void aReclaimStopsWaitingForAnotherReclaimsVictimThatStays() {
    var failing = new AtomicBoolean(true);
    cluster(2).with(queue("a", "", 2), queue("b", "", 0)).running(in("b", "large", 2).on("n0"))
        .when("deletions fail", stage -> stage.faults().arm(WriteFault.failing().when(request -> failing.get()).on(Verb.DELETE)))
        .arrives(many("a", 2)).after(Duration.ofMinutes(1))
        .when("deletions work again", stage -> failing.set(false)).after(Duration.ofMinutes(2))
        .then(evicted("large")).then(placed("a", 2)).run();
  }

  @Test
  void theJobOfHigherPriorityGoesFirstWithoutFairShareToo() {
    atLimit(false, 8).without(DefaultPreemption.NAME)
        .with(new PriorityClassBuilder().withNewMetadata().withName("urgent").endMetadata().withValue(75).build())
        .arrives(in("a", "early", 1).priority(10), in("a", "late", 1).label("priorityClassName", "urgent")).after(SETTLE)
        .when("a node joins", stage -> stage.cluster().create(node("n").cpu("8").resource(SharedCluster.GPU, "1").obj())).after(SETTLE)
        .then(placed("late", 1)).then(placed("early", 0)).run();
  }

  private static Scenario borrowed(Map<String, ?> args) {
    return cluster(FairShareSettings.kai(args), 1, 1, 1).with(queue("a", "", 3), queue("b", "", 0))
        .running(IntStream.range(0, 3).mapToObj(i -> in("b", "b" + i, 1).label("app", "b").on("n" + i)).toArray(PodFixture[]::new));
  }

  @Test
  void aCapSpreadsReclaimsOverMinutes() {
    borrowed(Map.of("maxEvictionsPerMinute", 2)).arrives(many("a", 3)).after(Duration.ofSeconds(50)).then(placed("a", 2))
        .after(Duration.ofSeconds(30)).then(placed("a", 3)).run();
  }

  @Test
  void aReclaimThatRespectsBudgetsTakesOnlyWhatTheyAllow() {
    borrowed(Map.of("respectBudgets", true)).with(pdb("b").matchLabel("app", "b").minAvailable("3").obj())
        .arrives(many("a", 3)).after(Duration.ofMinutes(1)).then(evicted()).then(placed("a", 0)).run();
  }

  @Test
  void aHoldGrowsWithItsPendingWinner() {
    Scenario.withNodes(node("n").cpu("8")).strict().without(PrioritySort.NAME).using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(FairShare.NAME, FairShareSettings.kai())
        .with(KaiQueue.of("a", "").withQuota("cpu", 8000), KaiQueue.of("b", "").withQuota("cpu", 0))
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(50)))
        .running(onCpus("b", "victim", "8").terminationGracePeriodSeconds(60))
        .arrives(Fixtures.pod("winner").label("kai.scheduler/queue", "a").cpu("2")).after(SETTLE)
        .then(stage -> assertThat(stage.world().scheduler().room().reservations()).hasSize(1))
        .when("the winner grows", stage -> stage.changePod("winner", pod -> pod.editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity("6")).endResources().endContainer().endSpec()))
        .arrives(Fixtures.pod("urgent").cpu("4").priority(100)).after(Duration.ofMinutes(1))
        .then(placed("winner", 1)).then(placed("urgent", 0)).inThisOrderOnly().run();
  }

  private static Scenario growing(boolean reclaims, int quota) {
    return Scenario.withNodes(node("n").cpu("8")).strict().without(PrioritySort.NAME).using(DefaultPreemption.withDefaults())
        .using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(FairShare.NAME, FairShareSettings.kai(Map.of("reclaimForResizes", reclaims)))
        .with(KaiQueue.of("a", "").withQuota("cpu", quota * 1000), KaiQueue.of("b", "").withQuota("cpu", (8 - quota) * 1000))
        .running(onCpus("a", "db", "4"), onCpus("b", "b0", "2").priority(5), onCpus("b", "b1", "2").priority(1)).after(SETTLE)
        .when("db grows", stage -> stage.changePod("db", pod -> pod.editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity("6")).endResources().endContainer().endSpec()))
        .after(Duration.ofMinutes(2)).inThisOrderOnly();
  }

  private static PodFixture onCpus(String queue, String name, String cpu) {
    return Fixtures.pod(name).label("kai.scheduler/queue", queue).cpu(cpu).on("n");
  }

  @Test
  void aDeferredResizeWithinItsQuotaReclaimsOnItsNode() {
    growing(true, 6).then(evicted("b1"))
        .then(stage -> assertThat(stage.cluster().pod("db").getStatus().getContainerStatuses().get(0).getAllocatedResources())
            .containsEntry("cpu", new Quantity("6")))
        .run();
  }

  @Test
  void aResizeWhosePodIsAVictimOfTheSameRoundReclaimsNothing() {
    Scenario.withNodes(node("n").cpu("4")).strict().without(PrioritySort.NAME)
        .kubelets(options -> options.withResizes(ResizeRule.withinCapacity()).withTerminationDelay(Duration.ofMinutes(1)))
        .using(QueueCapacity.NAME, QueueCapacity.factory()).using(FairShare.NAME, FairShareSettings.kai(Map.of("reclaimForResizes", true)))
        .with(KaiQueue.of("a", "").withQuota("cpu", 0), KaiQueue.of("b", "").withQuota("cpu", 4000))
        .running(onCpus("a", "db", "1"), onCpus("a", "other", "3")).after(SETTLE)
        .when("db grows, and a pod arrives", stage -> stage.changePod("db", pod -> pod.editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity("2")).endResources().endContainer().endSpec())
            .create(Fixtures.pod("new").label("kai.scheduler/queue", "b").cpu("4")))
        .after(SETTLE)
        .then(stage -> assertThat(stage.cluster().events()).filteredOn(event -> event.reason().equals("Reclaiming"))
            .extracting(RecordedEvent::regarding).containsExactly("default/new"))
        .inThisOrderOnly().run();
  }

  /** Queue a has a share of six CPUs but no quota, so queue c may take from it. */
  @Test
  void aResizeIsNotReclaimedWhileItsOwnVictimTerminates() {
    Scenario.withNodes(node("n").hostname().cpu("8"), node("spare").cpu("2")).strict().without(PrioritySort.NAME)
        .kubelets(options -> options.withResizes(ResizeRule.withinCapacity()).withTerminationDelay(Duration.ofMinutes(2)))
        .using(QueueCapacity.NAME, QueueCapacity.factory()).using(FairShare.NAME, FairShareSettings.kai(Map.of("reclaimForResizes", true)))
        .with(KaiQueue.of("a", "").withQuota("cpu", 0), KaiQueue.of("c", "").withQuota("cpu", 2000))
        .with(KaiQueue.of("b", "").withQuota("cpu", 2000).withLimit("cpu", 2000))
        .running(onCpus("a", "db", "4"), onCpus("b", "b0", "2").priority(5), onCpus("b", "b1", "2").terminationGracePeriodSeconds(120))
        .after(SETTLE)
        .when("db grows", stage -> stage.changePod("db", pod -> pod.editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity("6")).endResources().endContainer().endSpec()))
        .after(SETTLE).then(stage -> assertThat(stage.cluster().pod("b1").isMarkedForDeletion()).isTrue())
        .arrives(Fixtures.pod("new").label("kai.scheduler/queue", "c").cpu("2").nodeSelector("kubernetes.io/hostname", "n")).after(SETTLE)
        .then(stage -> assertThat(stage.cluster().pod("db").isMarkedForDeletion()).isFalse())
        .after(Duration.ofMinutes(3)).then(placed("new", 1)).inThisOrderOnly().run();
  }

  @Test
  void aDeferredResizeReclaimsNothingWithoutTheArgumentOrBeyondItsShare() {
    growing(false, 6).then(evicted()).run();
    growing(true, 4).then(evicted()).run();
  }

  @Test
  void anEmbeddersRuleBindsReclaimsAndSeesTheCause() {
    VictimEligibility spareTwo = (preemptor, victim, node) -> victim.name().equals("b1") ? PreemptionEligibility.ELIGIBLE
        : PreemptionEligibility.notEligible("pods are protected");
    PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim(
        VictimEligibility.byCause(cause -> cause == EvictionCause.RECLAIM ? spareTwo : VictimEligibility.ALL));
    borrowed(Map.of()).using(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, rules))
        .arrives(many("a", 3)).after(SETTLE).then(evicted("b1")).then(placed("a", 1)).run();
  }

  @Test
  void theBrakeProtectsAWorkloadAfterThreeAbandonedReclaims() {
    List<String> braked = new ArrayList<>();
    Scenario scenario = cluster(1).with(queue("a", "", 1), queue("b", "", 0)).using("Listener", handle -> {
      handle.room().addListener(new RoomListener() {
        @Override
        public void evicted(Reservation reservation, RoomRequest.Victim victim) {
          handle.schedulingExecutor().execute(() -> reservation.abandon("the winner cannot run"));
        }

        @Override
        public void brakeApplied(String workload, Instant until) {
          braked.add(workload);
        }
      });
      return new PreEnqueuePlugin() {
        @Override
        public String name() {
          return "Listener";
        }

        @Override
        public Status preEnqueue(PodInfo pod) {
          return Status.SUCCESS;
        }
      };
    });
    for (int round = 0; round < 4; round++) {
      String winner = "a" + round;
      scenario = scenario.arrives(in("b", "b" + round, 1).ownerReference("apps/v1", "ReplicaSet", "b")).after(SETTLE)
          .arrives(in("a", winner, 1)).after(SETTLE)
          .when("the winner is deleted", stage -> stage.cluster().delete(stage.cluster().pod(winner))).after(SETTLE);
    }
    scenario.then(stage -> assertThat(stage.world().removed()).contains("b0", "b1", "b2").doesNotContain("b3"))
        .then(stage -> assertThat(braked).containsExactly("ReplicaSet/default/b")).run();
  }
}
