package io.berth.opsche.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.EagerArgs;
import io.berth.opsche.Opsche;
import io.berth.scenario.Scenario;
import io.berth.scenario.ScenarioAssertions;
import io.berth.simulator.DisruptionController;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The argument {@code protectServices}. */
class ProtectedServicesScenarioTest {
  private final PlanWorld world = new PlanWorld();

  /** Both replicas run on n1, and fit on n2. */
  private PlanWorld twoReplicas(boolean protectServices) {
    world.args.protectServices(protectServices);
    return world.start(node("n1").cpu("8"), node("n2").cpu("4")).workload(pod("db").cpu("2"), "n1", "n1").after(5);
  }

  @ParameterizedTest
  @CsvSource({"false, 8, 2", "true, 8, 0", "true, 6, 1"})
  void aPlanTakesAllButOneOfTheReadyReplicas(boolean protectServices, String cpus, int evictions) {
    assertThat(twoReplicas(protectServices).create(pod("search").cpu(cpus)).settle().evicted()).hasSize(evictions);
  }

  @ParameterizedTest
  @CsvSource({"8, 0", "6, 1"})
  void thatAlsoHoldsUnderABudgetThatAllowsMore(String cpus, int evictions) {
    twoReplicas(true);
    DisruptionController.on(world.world.time(), world.world.cluster()).start();
    world.world.cluster().create(pdb("db").matchLabel("app", "db").minAvailable("0").obj());

    assertThat(world.after(5).create(pod("search").cpu(cpus)).settle().evicted()).hasSize(evictions);
  }

  @Test
  void theOnlyReadyReplicaIsNotMovedForItsPendingSibling() {
    world.args.protectServices(true);
    world.start(node("n1").cpu("8"), node("n2").cpu("4")).workload(pod("db").cpu("2"), "n1").after(5);
    world.replicaSets.stop();

    assertThat(world.create(pod("db-1").cpu("7").ownerReference("apps/v1", "ReplicaSet", "db")).settle().evicted()).isEmpty();
  }

  @Test
  void aServiceOfOneReplicaStillMoves() {
    world.args.protectServices(true);
    world.start(node("n1").cpu("8"), node("n2").cpu("4")).workload(pod("db").cpu("2"), "n1").after(5);

    assertThat(world.create(pod("search").cpu("7")).settle().evicted()).containsExactly("db-0");
  }

  @Test
  void aMovedReplicaRestsForAnHour() {
    world.args.protectServices(true);
    world.start(node("n1").cpu("4"), node("n2").cpu("4")).workload(pod("web").cpu("1"), "n1").after(5);
    world.create(pod("first").cpu("4").nodeSelector("kubernetes.io/hostname", "n1")).settle().remove("first");
    world.create(pod("second").cpu("4").nodeSelector("kubernetes.io/hostname", "n2"));

    assertThat(world.after(50 * 60).evicted()).hasSize(1);
    assertThat(world.after(11 * 60).nodesOf("second")).containsExactly("n2");
  }

  @Tag("slow")
  @Test
  void itAlsoRestsAfterARestartOfTheScheduler() {
    Function<String, PodFixture> replica = name -> pod(name).cpu("1").ownerReference("apps/v1", "ReplicaSet", "web");
    Scenario.withNodes(node("n1").cpu("4").hostname(), node("n2").cpu("4").hostname()).strict().withStoredState()
        .using(Opsche.NAME, Opsche.factory(EagerArgs.builder().protectServices(true).build()))
        .running(replica.apply("web-old").on("n1"))
        .arrives(pod("first").cpu("4").nodeSelector("kubernetes.io/hostname", "n1"))
        .after(Duration.ofSeconds(1))
        .arrives(replica.apply("web-new"))
        .after(Duration.ofMinutes(2))
        .when("the scheduler restarts", stage -> stage.delete("first").crashScheduler().startScheduler())
        .arrives(pod("second").cpu("4").nodeSelector("kubernetes.io/hostname", "n2"))
        .after(Duration.ofMinutes(2))
        .then(stage -> ScenarioAssertions.assertThat(stage.pod("web-new")).isOn("n2"))
        .then(stage -> ScenarioAssertions.assertThat(stage.pod("second")).isPendingBecause("no placement plan makes room"))
        .run();
  }
}
