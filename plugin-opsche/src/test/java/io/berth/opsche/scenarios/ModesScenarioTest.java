package io.berth.opsche.scenarios;

import static io.berth.opsche.enforce.PlanState.ACTIVATING;
import static io.berth.opsche.enforce.PlanState.CANCELLED;
import static io.berth.opsche.enforce.PlanState.DONE;
import static io.berth.opsche.enforce.PlanState.EVICTING;
import static io.berth.opsche.enforce.PlanState.FAILED;
import static io.berth.opsche.enforce.PlanState.NO_PLAN;
import static io.berth.opsche.enforce.PlanState.REALISING;
import static io.berth.opsche.enforce.PlanState.SOLVING;
import static io.berth.opsche.enforce.PlanState.VALIDATING;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.ExtensionPoint;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Mode;
import io.berth.opsche.solver.LocalSearch;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ModesScenarioTest {
  private final PlanWorld w = new PlanWorld();

  static Stream<Arguments> configurations() {
    return Arrays.stream(Mode.values()).flatMap(mode -> Stream.of(true, false)
        .flatMap(blocking -> Stream.of("before", "after", "off").map(preemption -> Arguments.of(mode, blocking, preemption))));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("configurations")
  void oneMoveMakesRoomInEveryConfiguration(Mode mode, boolean blocking, String preemption) {
    w.args.mode(mode).blocking(blocking);
    w.profile = switch (preemption) {
      case "off" -> builder -> builder.disable("DefaultPreemption");
      case "after" -> builder -> builder.firstAt(ExtensionPoint.POST_FILTER, List.of(Opsche.NAME));
      default -> builder -> {};
    };
    assertThat(w.figureOne().workload(pod("four").cpu("7"), "").plugin.isPlanDue()).isTrue();

    assertThat(w.settle().states()).containsExactly(SOLVING, VALIDATING, EVICTING, ACTIVATING, REALISING, DONE);
    assertThat(w.world.removed()).containsExactly("three-0");
    assertThat(w.nodesOf("three")).containsExactly("n1");
    assertThat(w.nodesOf("four")).containsExactly("n2");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(Mode.class)
  void aSolvedStateIsSkippedUntilTheClusterChanges(Mode mode) {
    w.args.mode(mode).blocking(true);
    w.figureOne().create(pod("huge").cpu("12").nodeSelector("disk", "none")).after(330);
    assertThat(w.states()).containsExactly(SOLVING, NO_PLAN);
    assertThat(w.plugin.isPlanDue()).isFalse();

    assertThat(w.create(pod("four").cpu("7")).settle().nodesOf("four")).containsExactly("n2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyABlockingRunHoldsPodsWhileItSolves(boolean blocking) {
    w.args.mode(Mode.PERIODIC).blocking(blocking);
    w.solvingTime = Duration.ofSeconds(1);
    assertThat(w.figureOne().after(3).create(pod("four").cpu("7")).after(4.9).events).isEmpty();

    assertThat(w.after(0.6).create(pod("small")).nodesOf("small").contains("")).isEqualTo(blocking);
    assertThat(w.after(1).plugin.state()).isEqualTo(EVICTING);
    assertThat(w.nodesOf("small")).as("placed while the plan goes on").doesNotContain("");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aChangedQueueCancelsSolvingButNoActivePlan(boolean blocking) {
    w.args.mode(Mode.STABLE_QUEUE).blocking(blocking);
    w.solvingTime = Duration.ofSeconds(1);
    w.figureOne().create(pod("four").cpu("7")).after(8.5).create(pod("huge").cpu("99")).after(8);
    assertThat(w.holdsNothing().states()).containsExactly(SOLVING, CANCELLED);

    assertThat(w.after(2).remove("huge").settle().states()).endsWith(CANCELLED, SOLVING, VALIDATING, EVICTING, ACTIVATING, REALISING, DONE);
  }

  @Test
  void deletingThePodInPostFilterCancelsItsRun() {
    w.solvingTime = Duration.ofSeconds(1);
    w.figureOne().create(pod("four").cpu("7")).remove("four").create(pod("next"));

    assertThat(w.nodesOf("next")).doesNotContain("");
    assertThat(w.settle().states()).containsExactly(SOLVING, CANCELLED);
  }

  @Test
  void aPodThatFailsDuringAPlanGetsItsOwnRunAfterwards() {
    w.figureOne().create(pod("four").cpu("7")).create(pod("huge").cpu("99")).settle();
    assertThat(w.states()).endsWith(DONE, SOLVING, NO_PLAN);
  }

  @ParameterizedTest
  @EnumSource(Mode.class)
  void failingRunsAreRetriedWithGrowingPauses(Mode mode) {
    w.args.mode(mode);
    w.solver = (problem, work, stop) -> CompletableFuture.failedStage(new IllegalStateException("broken"));
    w.figureOne().create(pod("four").cpu("7")).after(120);
    assertThat(w.states()).filteredOn(FAILED::equals).hasSize(4);

    w.solver = new LocalSearch();
    assertThat(w.settle().nodesOf("four")).containsExactly("n2");
  }
}
