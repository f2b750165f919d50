package io.berth.opsche.scenarios;

import static io.berth.opsche.enforce.PlanState.ACTIVATING;
import static io.berth.opsche.enforce.PlanState.DONE;
import static io.berth.opsche.enforce.PlanState.EVICTING;
import static io.berth.opsche.enforce.PlanState.REALISING;
import static io.berth.opsche.enforce.PlanState.SOLVING;
import static io.berth.opsche.enforce.PlanState.VALIDATING;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.Opsche;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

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
