package io.berth.examples;

import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PluginFactory;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.Pin;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.whatif.PlanRequest;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.PlanResult;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plan of {@link WhatIf} for a dump, handed to the scheduler of the dumped cluster. */
class PlanForSubmissionTest {
  private static final PlanRequest EMPTY_N1 = PlanRequest.of(Goal.empty(List.of("n1")));

  private static PluginFactory protecting(String app) {
    return DefaultPreemption.factory(DefaultPreemptionArgs.from(Map.of()), PreemptionRules.UPSTREAM.andVictim((preemptor, victim, node) -> {
      return app.equals(victim.labels().get("app")) ? PreemptionEligibility.notEligible("protected") : PreemptionEligibility.ELIGIBLE;
    }));
  }

  private static CompletableFuture<PlanState> submit(Stage stage, PlanResult result) {
    Map<String, String> nodesByPod = new LinkedHashMap<>();
    result.plan().steps().forEach(step -> nodesByPod.put(step.pod().info().key(), step.to()));
    var end = stage.plugin(Opsche.class).submit(nodesByPod).thenApply(PlanEvent::state).toCompletableFuture();
    stage.world().advance(Duration.ofMinutes(5));
    return end;
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      api,  1, 99, false, NO_PLAN
      none, 2, 99, false, NO_PLAN
      none, 1,  2, false, NO_PLAN
      none, 1, 99, true,  NO_PLAN
      none, 1, 99, false, DONE
      """)
  void thePlannerLeavesOutWhatSubmitWouldDiscard(String app, int orderedPods, int maxMoves, boolean protectServices, PlanState end) {
    OpscheArgs args = OpscheArgs.builder().maxMoves(maxMoves).protectServices(protectServices).build();
    Scenario.fromManifests(Path.of("src/test/resources/full-node.yaml")).inThisOrderOnly()
        .using(Opsche.NAME, Opsche.factory(args)).using(DefaultPreemption.NAME, protecting(app))
        .when("the budget goes, and the ordered set shrinks", stage -> {
          stage.cluster().list(ResourceKind.POD_DISRUPTION_BUDGETS).forEach(stage.cluster()::delete);
          stage.cluster().list(ResourceKind.STATEFUL_SETS)
              .forEach(set -> stage.cluster().update(set.edit().editSpec().withReplicas(orderedPods).endSpec().build()));
        })
        .after(Duration.ofMinutes(10))
        .when("a node joins", stage -> stage.create(node("n2").cpu("12").obj())).after(Duration.ofMinutes(5))
        .then(stage -> {
          List<HasMetadata> dump = new ArrayList<>();
          List.of(ResourceKind.NODES, ResourceKind.PODS, ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS)
              .forEach(kind -> dump.addAll(stage.cluster().list(kind)));
          WhatIf cluster = WhatIf.of(dump).withPlugin(DefaultPreemption.NAME, protecting(app));

          assertThat(submit(stage, cluster.plan(EMPTY_N1.forSubmission(args)))).isCompletedWithValue(end);
          if (end == PlanState.NO_PLAN) {
            assertThat(submit(stage, cluster.plan(EMPTY_N1.alsoMoving(Set.of(Pin.LAST_READY)))))
                .isCompletedWithValue(PlanState.DISCARDED);
          }
        }).run();
  }
}
