package io.berth.examples;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Step;
import io.berth.opsche.solver.StopSignal;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeEmptierScenarioTest {
  private final CompletableFuture<Map<String, String>> staying = new CompletableFuture<>();
  private final StopSignal stop = new StopSignal();
  private final List<String> refusals = new ArrayList<>();

  private static Scenario fullNode() {
    return Scenario.fromManifests(Path.of("src/test/resources/full-node.yaml")).withConfiguration(Path.of("config/opsche.yaml"))
        .inThisOrderOnly().after(Duration.ofMinutes(10))
        .when("two nodes join", stage -> stage.create(node("n2").cpu("6").obj()).create(node("n3").cpu("6").obj()))
        .when("n1 is cordoned",
            stage -> stage.cluster().update(stage.cluster().node("n1").edit().editOrNewSpec().withUnschedulable(true).endSpec().build()))
        .after(Duration.ofMinutes(1));
  }

  private void empty(Stage stage) {
    new NodeEmptier(stage.world().scheduler(), stage.world().time(), "n1", stop).empty().thenAccept(staying::complete);
  }

  /** The simulated pods are ready at once. Here, each moved workload needs another 90 s after its plan. */
  private void startSlowly(Stage stage) {
    stage.plugin(Opsche.class).addObserver(event -> {
      if (event.state() == PlanState.DISCARDED) {
        refusals.add(event.reason());
      } else if (event.state() == PlanState.DONE) {
        Step move = event.plan().moves().get(0);
        setReady(stage, move, "False");
        stage.world().time().schedule(Duration.ofSeconds(90), () -> setReady(stage, move, "True"));
      }
    });
  }

  private static void setReady(Stage stage, Step move, String status) {
    stage.cluster().list(ResourceKind.PODS).stream()
        .filter(pod -> move.to().equals(pod.getSpec().getNodeName()))
        .filter(pod -> pod.getMetadata().getLabels().get("app").equals(move.pod().info().labels().get("app")))
        .forEach(pod -> stage.cluster().update(pod.edit().editStatus()
            .editMatchingCondition(condition -> condition.getType().equals("Ready")).withStatus(status).endCondition().endStatus()
            .build()));
  }

  private static List<String> appsOn(Stage stage, String... nodes) {
    return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> Arrays.asList(nodes).contains(pod.getSpec().getNodeName()))
        .map(pod -> pod.getMetadata().getLabels().get("app")).toList();
  }

  @Test
  void tenPodsLeaveDespiteABudgetAndAnOrderedSet() {
    fullNode().when("pods start slowly", this::startSlowly).when("n1 is emptied", this::empty).after(Duration.ofMinutes(20)).then(stage -> {
      assertThat(staying).isCompletedWithValue(Map.of());
      assertThat(appsOn(stage, "n1")).containsExactly("agent");
      assertThat(appsOn(stage, "n2", "n3")).hasSize(12);
      assertThat(refusals).anyMatch(reason -> reason.contains("disruption budget")).anyMatch(reason -> reason.contains("lower members"));
    }).run();
  }

  @Tag("slow")
  @Test
  void aPodThatMayNeverMoveIsReportedAndTheOthersLeave() {
    fullNode().when("a pod without a controller starts", stage -> stage.create(pod("alone").label("app", "alone").on("n1").obj()))
        .when("n1 is emptied", this::empty).after(Duration.ofMinutes(20)).then(stage -> {
          assertThat(staying.getNow(Map.of()).get("default/alone")).contains("has no controller");
          assertThat(appsOn(stage, "n1")).containsExactlyInAnyOrder("agent", "alone");
        }).run();
  }

  @Test
  void aPodWithoutAnotherNodeIsTriedAgainAndThenReported() {
    fullNode().when("the other nodes go", stage -> List.of("n2", "n3").forEach(name -> stage.cluster().delete(stage.cluster().node(name))))
        .when("n1 is emptied", this::empty).after(Duration.ofSeconds(30)).then(stage -> assertThat(staying).isNotDone())
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(staying.getNow(Map.of()).values()).hasSize(10).containsOnly("this scheduler has no other node for it"))
        .run();
  }

  @Test
  void noFurtherPodLeavesAfterTheSignal() {
    fullNode().when("n1 is emptied", this::empty).when("that is called off", stage -> stop.fire("no maintenance"))
        .after(Duration.ofMinutes(20)).then(stage -> {
          assertThat(staying.getNow(Map.of())).hasSize(9);
          assertThat(appsOn(stage, "n1")).hasSize(10);
        }).run();
  }
}
