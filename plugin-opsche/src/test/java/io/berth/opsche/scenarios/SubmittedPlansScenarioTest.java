package io.berth.opsche.scenarios;

import static io.berth.opsche.enforce.PlanState.ACTIVATING;
import static io.berth.opsche.enforce.PlanState.DONE;
import static io.berth.opsche.enforce.PlanState.EVICTING;
import static io.berth.opsche.enforce.PlanState.REALISING;
import static io.berth.opsche.enforce.PlanState.SOLVING;
import static io.berth.opsche.enforce.PlanState.VALIDATING;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.SubmissionResult;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.StopSignal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans that a program hands to the plugin. */
class SubmittedPlansScenarioTest {
  private final PlanWorld world = new PlanWorld();

  private CompletableFuture<String> submit(Map<String, String> nodesByPod) {
    return world.plugin.submit(nodesByPod).thenApply(end -> end.state() + ": " + end.reason()).toCompletableFuture();
  }

  @ParameterizedTest
  @EnumSource(Hold.class)
  void aMoveWithoutAPendingPodPassesTheUsualStates(Hold hold) {
    world.args.hold(hold);
    world.figureOne();
    CompletableFuture<String> end = submit(Map.of("default/three-0", "n1"));

    world.after(9);
    assertThat(end).as("while the old pod terminates").isNotDone();
    assertThat(world.settle().nodesOf("three")).containsExactly("n1");
    assertThat(end).isCompletedWithValue("done: ");
    assertThat(world.states()).containsExactly(SOLVING, VALIDATING, EVICTING, ACTIVATING, REALISING, DONE);
    assertThat(world.world.cluster().events()).anyMatch(event -> event.note().endsWith("Moved to another node by a plan"));
  }

  /** Never reports the release of what a pod had on its node. */
  private record SlowExporter() implements VictimExtensions {
    @Override
    public String name() {
      return "SlowExporter";
    }

    @Override
    public List<String> unreleased(PodInfo victim) {
      return List.of("the zone of " + victim.name());
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
      return PreemptionEligibility.ELIGIBLE;
    }
  }

  @ParameterizedTest
  @CsvSource({"PLAN_NODES, 15", "ALL, 70"})
  void aMoveIsDoneAlthoughTheOldPodHasYetToReleaseWhatNoPodNeeds(Hold hold, int seconds) {
    world.args.hold(hold);
    world.profile = builder -> builder.enable("SlowExporter", handle -> new SlowExporter());
    world.figureOne();
    CompletableFuture<String> end = submit(Map.of("default/three-0", "n1"));

    assertThat(world.after(seconds).nodesOf("three")).containsExactly("n1");
    assertThat(end).isCompletedWithValue("done: ");
  }

  @Test
  void twoPodsSwapNodesAlthoughAnotherNodeIsFree() {
    world.start(node("n1").cpu("2"), node("n2").cpu("2"), node("n3").cpu("9"));
    world.workload(pod("a").cpu("2"), "n1").workload(pod("b").cpu("2"), "n2");
    CompletableFuture<String> end = submit(Map.of("default/a-0", "n2", "default/b-0", "n1"));

    assertThat(world.settle().nodesOf("a")).containsExactly("n2");
    assertThat(end).isCompletedWithValue("done: ");
  }

  @Test
  void aPendingPodIsPlacedAfterAnEvictionOfALowerPriority() {
    world.args.mode(Mode.PERIODIC).periodicInterval(Duration.ofHours(1));
    world.profile = builder -> builder.disable("DefaultPreemption");
    world.start(node("n1").cpu("2")).workload(pod("batch").cpu("2"), "n1").create(pod("urgent").cpu("2").priority(9));
    CompletableFuture<String> end = submit(Map.of("default/batch-0", "", "default/urgent", "n1"));

    assertThat(world.after(15).nodesOf("urgent")).containsExactly("n1");
    assertThat(end).isCompletedWithValue("done: ");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      three-0         | n1 | discarded: pod three-0 neither runs nor waits for room; name each pod as namespace/name
      default/three-0 | n9 | discarded: V4: node n9 does not exist
      default/three-0 | n3 | discarded: V5: node n3 would have too little cpu
      default/alone   | n1 | discarded: V6: pod default/alone has no controller that would create it again
      default/three-0 | '' | discarded: V0: the plan is not an improvement
      default/three-0 | n2 | no plan: every pod is where the submitted plan wants it
      """)
  void aPlanThatCannotBeCarriedOutEvictsNothingAndSaysWhy(String pod, String node, String expected) {
    world.figureOne().create(pod("alone").on("n3"));
    CompletableFuture<String> end = submit(Map.of(pod, node));

    assertThat(world.settle().evicted()).isEmpty();
    assertThat(end.getNow("")).startsWith(expected);
  }

  @Test
  void aSubmittedPlanWaitsForTheActiveOneAndIsValidatedThen() {
    world.figureOne().create(pod("four").cpu("7")).after(1);
    CompletableFuture<String> end = submit(Map.of("default/one-0", "n2"));

    assertThat(world.after(5).plugin.state()).isEqualTo(EVICTING);
    assertThat(world.settle().firstEnd()).isEqualTo("done: ");
    assertThat(end).isCompletedWithValue("discarded: V5: node n2 would have too little cpu");
  }

  @Test
  void aPodThatFailsDuringASubmittedPlanGetsItsOwnAfterwards() {
    world.figureOne().workload(pod("tiny").cpu("1"), "n1");
    CompletableFuture<String> end = submit(Map.of("default/tiny-0", "n3"));

    assertThat(world.after(1).create(pod("four").cpu("7")).after(30).nodesOf("four")).containsExactly("n2");
    assertThat(end).isCompletedWithValue("done: ");
  }

  private SubmissionResult resultOf(Map<String, String> nodesByPod) {
    CompletableFuture<SubmissionResult> end = world.plugin.submit(nodesByPod, Cancellation.NEVER).toCompletableFuture();
    world.after(1);
    return end.getNow(null);
  }

  private PlanWorld twoPodsAndTwoEmptyNodes() {
    world.start(node("n1").cpu("4"), node("n2").cpu("4"), node("n3").cpu("4"));
    return world.workload(pod("a").cpu("1"), "n1").workload(pod("b").cpu("1"), "n1").after(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(textBlock = """
      ended,    n1, false
      three-0,  n9, false
      three-0,  n3, false
      alone,    n1, false
      three-0,  '', false
      picky-0,  n1, false
      one-0,    n2, true
      port-0,   n2, true
      young-0,  n1, true
      """)
  void aRefusalIsRetryableOnlyIfWaitingCanHelp(String pod, String node, boolean retryable) {
    world.figureOne().create(pod("alone").on("n3")).workload(pod("port").hostPort(80), "n1", "n2")
        .workload(pod("picky").nodeSelector("kubernetes.io/hostname", "n3"), "n3")
        .workload(pod("young").annotation("karpenter.sh/do-not-disrupt", "1h"), "n3").after(5);

    SubmissionResult result = resultOf(Map.of("default/" + pod, node));

    assertThat(result.event().state()).isEqualTo(PlanState.DISCARDED);
    assertThat(result.retryable()).as(result.event().reason()).isEqualTo(retryable);
  }

  @ParameterizedTest
  @CsvSource({"node.kubernetes.io/not-ready, true", "node.cilium.io/agent-not-ready, true", "dedicated, false"})
  void aRefusalIsRetryableWhileTheTargetStarts(String taint, boolean retryable) {
    var cluster = twoPodsAndTwoEmptyNodes().world.cluster();
    cluster.update(cluster.node("n2").edit().editOrNewSpec().addNewTaint("NoSchedule", taint, null, null).endSpec().build());
    world.after(1);
    SubmissionResult result = resultOf(Map.of("default/a-0", "n2"));

    assertThat(result.event().reason()).startsWith("V4");
    assertThat(result.retryable()).isEqualTo(retryable);
  }

  @Test
  void aBudgetOfOneRefusesOneMoveForNowAndTwoMovesForGood() {
    twoPodsAndTwoEmptyNodes().workload(pod("web"), "n1", "n1", "n1").after(5);
    world.world.cluster().create(pdb("web").matchLabel("app", "web").maxUnavailable("1").disruptionsAllowed(0).healthy(2, 2).obj()
        .edit().editStatus().withExpectedPods(3).withObservedGeneration(1L).endStatus().build());
    world.after(1);

    assertThat(List.of(resultOf(Map.of("default/web-0", "n2")), resultOf(Map.of("default/web-0", "n2", "default/web-1", "n2"))))
        .allMatch(result -> result.event().reason().contains("disruption budget"))
        .extracting(SubmissionResult::retryable).containsExactly(true, false);
  }

  @Test
  void aVictimRuleThatRefusesTheReplacementDiscardsThePlan() {
    world.profile = builder -> builder.enable("Rule", handle -> new PreemptionExtensions() {
      @Override
      public String name() {
        return "Rule";
      }

      @Override
      public VictimEligibility victimsOf(PodInfo preemptor) {
        return (pod, victim, node) -> PreemptionEligibility.notEligible("not for " + pod.name());
      }
    });
    twoPodsAndTwoEmptyNodes();

    assertThat(resultOf(Map.of("default/a-0", "n2")).retryable()).isFalse();
    assertThat(world.firstEnd()).isEqualTo("discarded: pod default/a-0 may not be evicted: not for a-0 (replacement)");
    assertThat(world.settle().evicted()).isEmpty();
  }

  @Test
  void aWithdrawalEndsAWaitingPlanAndNotTheActiveOne() {
    twoPodsAndTwoEmptyNodes();
    var stop = new StopSignal();
    var active = world.plugin.submit(Map.of("default/a-0", "n2"), stop).toCompletableFuture();
    var waiting = world.plugin.submit(Map.of("default/b-0", "n3"), stop).toCompletableFuture();
    world.after(1);

    stop.fire("called off");
    world.after(0);

    assertThat(waiting).isCompletedWithValue(
        new SubmissionResult(new PlanEvent(0, PlanState.CANCELLED, Plan.EMPTY, "the plan was withdrawn: called off"), false));
    assertThat(world.settle().evicted()).containsExactly("a-0");
    assertThat(active).isCompletedWithValueMatching(result -> result.event().state() == DONE);
  }

  @Test
  void cancellingAFutureWithdrawsNothing() {
    twoPodsAndTwoEmptyNodes().plugin.submit(Map.of("default/a-0", "n2")).toCompletableFuture().cancel(true);

    assertThat(world.settle().nodesOf("a")).containsExactly("n2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"was deleted", "was cordoned", "has got the taint"})
  void aLostTargetEndsTheRunAndTheReplacementStartsElsewhere(String loss) {
    twoPodsAndTwoEmptyNodes().replicaSets.stop();
    CompletableFuture<String> end = submit(Map.of("default/a-0", "n2"));
    var cluster = world.after(2).world.cluster();
    var spec = cluster.node("n2").edit().editOrNewSpec();

    switch (loss) {
      case "was deleted" -> cluster.delete(cluster.node("n2"));
      case "was cordoned" -> cluster.update(spec.withUnschedulable(true).endSpec().build());
      default -> cluster.update(spec.addNewTaint("NoSchedule", "broken", null, null).endSpec().build());
    }
    world.after(1).replicaSets.start();

    assertThat(end.getNow("")).startsWith("failed: node n2 " + loss);
    assertThat(world.after(1).holdsNothing().nodesOf("a")).containsAnyOf("n1", "n3");
  }

  @Test
  void aPlanWaitsForTheRateOfEvictionsUnlessItExceedsItAlone() {
    world.args.limits(OpscheArgs.read(Map.of("maxEvictionsPerMinute", 1)).limits());
    twoPodsAndTwoEmptyNodes();
    CompletableFuture<String> both = submit(Map.of("default/a-0", "n2", "default/b-0", "n3"));
    var single = List.of(submit(Map.of("default/a-0", "n2")), submit(Map.of("default/b-0", "n3")));

    assertThat(world.after(59).evicted()).containsExactly("a-0");
    assertThat(world.after(2).evicted()).containsExactly("a-0", "b-0");
    world.settle();
    assertThat(single).allMatch(end -> end.getNow("").equals("done: "));
    assertThat(both.getNow("")).startsWith("discarded").endsWith("the limit is 1 (maxEvictionsPerMinute)");
  }

  @Test
  void thePluginsOwnPlansPauseUntilAPlanThatWaitsForTheRateIsWithdrawn() {
    world.args.limits(OpscheArgs.read(Map.of("maxEvictionsPerMinute", 2)).limits());
    world.figureOne().workload(pod("tiny"), "n1", "n1", "n1");
    var stop = new StopSignal();
    world.plugin.submit(Map.of("default/tiny-0", "n3"));
    world.plugin.submit(Map.of("default/tiny-1", "n3", "default/tiny-2", "n3"), stop);

    assertThat(world.after(15).create(pod("four").cpu("7")).after(15).evicted()).containsExactly("tiny-0");
    stop.fire("called off");
    assertThat(world.after(15).nodesOf("four")).containsExactly("n2");
  }

  @Test
  void closingTheSchedulerCancelsTheActivePlanTheWaitingOnesAndLaterOnes() {
    world.figureOne().after(5);
    CompletableFuture<String> active = submit(Map.of("default/three-0", "n1"));
    CompletableFuture<String> waiting = submit(Map.of("default/one-0", "n2"));
    Opsche closed = world.after(1).plugin;
    world.world.replaceScheduler();
    world.after(0).plugin = closed;

    assertThat(List.of(active, waiting, submit(Map.of()))).allMatch(end -> end.getNow("").equals("cancelled: the scheduler is closed"));
  }
}
