package io.berth.conformance.custom;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The advice for a job that a custom plugin rejects follows the code of the plugin's status. */
@Tag("waiting")
final class AdviceScenarioTest {
  private record Zones(Status answer, boolean inPreFilter) implements PreFilterPlugin, FilterPlugin {
    @Override
    public String name() {
      return "Zones";
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return inPreFilter ? new PreFilterDecision.Reject(answer) : PreFilterDecision.ALL_NODES;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return answer;
    }
  }

  static Stream<Arguments> jobs() {
    return Stream.of(Remedy.PREEMPTION_WITH_BACKFILL, Remedy.PREEMPTION_IN_QUEUE, Remedy.GANG_PREEMPTION_IN_QUEUE, Remedy.RECLAIM)
        .flatMap(remedy -> Stream.of(Arguments.of(remedy, false), Arguments.of(remedy, true)));
  }

  /** Two nodes are empty. */
  private static Scenario rejected(Remedy remedy, Zones plugin) {
    return remedy.cluster(scenario -> scenario.using(plugin), UnaryOperator.identity())
        .when("two replicas end", stage -> stage.delete("low0").delete("low1")).after(ofMinutes(1))
        .arrives(remedy.winners(UnaryOperator.identity())).after(ofMinutes(1));
  }

  @ParameterizedTest
  @MethodSource("jobs")
  void anUnschedulableJobIsAdvisedToWait(Remedy remedy, boolean inPreFilter) {
    rejected(remedy, new Zones(Status.unschedulable("no zone is free"), inPreFilter))
        .then(stage -> assertThat(Remedy.message(stage, "urgent0")).contains("no zone is free", "wait for pods to end")
            .doesNotContain("pod template"))
        .run();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("jobs")
  void anUnresolvableJobIsAdvisedToCorrectItsTemplate(Remedy remedy, boolean inPreFilter) {
    rejected(remedy, new Zones(Status.unresolvable("the zones are too small"), inPreFilter))
        .then(stage -> assertThat(Remedy.message(stage, "urgent0")).contains("the zones are too small", "in the pod template")).run();
  }

  @ParameterizedTest
  @CsvSource({"UNSCHEDULABLE, wait for pods to end", "UNSCHEDULABLE_AND_UNRESOLVABLE, Correct that in the pod template"})
  void aReclaimThatThePluginStopsGivesTheSameAdvice(Code code, String advice) {
    Remedy.RECLAIM.cluster(scenario -> scenario.using(new Zones(Status.of(code, "no zone"), false)), UnaryOperator.identity())
        .arrives(Remedy.RECLAIM.winners(UnaryOperator.identity())).after(ofMinutes(1))
        .then(stage -> assertThat(Remedy.message(stage, "urgent0")).contains("Evicting other queues' jobs would not help", advice)).run();
  }
}
