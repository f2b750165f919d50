package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.Handle;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.PreFilterContract;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LicencesTest {
  private static final Path FILE = Path.of("custom-scheduler/licences.yaml");
  private static final String QUEUE = "kai.scheduler/queue";
  private static final Duration A_WHILE = Duration.ofMinutes(1);

  private static Scenario cluster(NodeFixture... nodes) {
    return Scenario.withNodes(nodes).withConfiguration(configuration());
  }

  private static SchedulerConfiguration configuration() {
    return SchedulerConfiguration.load(FILE, PluginRegistry.builtIn().plugin("Licences", Licences.Args.class, Licences::new));
  }

  private static PodFixture licensed(String name) {
    return pod(name).label("licence", "cad").cpu("1");
  }

  @Test
  void aThirdPodWaitsUntilALicenceIsFree() {
    cluster(node("n1").cpu("8")).arrives(licensed("a"), licensed("b"), licensed("c"))
        .then(stage -> assertThat(stage.pod("c")).isPendingBecause("no free licence"))
        .when("a holder is deleted", stage -> stage.delete("a")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("c")).isOn("n1")).run();
  }

  @Tag("slow")
  @Test
  void aPreemptorGetsTheLicenceOfItsVictimAlsoAfterARestart() {
    cluster(node("n1").cpu("1"), node("n2").cpu("8")).running(licensed("low").on("n1"), licensed("high").priority(9).on("n2"))
        .arrives(licensed("waiting"), licensed("urgent").priority(5))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("low"))
        .then(stage -> assertThat(stage.pod("waiting")).isPendingBecause("no free licence")).run();
  }

  @Test
  void aReclaimTakesTheLicenceWithTheRoom() {
    cluster(node("n1").cpu("2")).with(KaiQueue.of("owner", "").withQuota("cpu", 2000), KaiQueue.of("guest", "").withQuota("cpu", 0))
        .running(licensed("loan").label(QUEUE, "guest").on("n1"), licensed("first").label(QUEUE, "owner").on("n1"))
        .after(Duration.ofMinutes(2)).arrives(licensed("second").label(QUEUE, "owner")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("second")).isOn("n1").evictsExactly("loan")).run();
  }

  /** The reclaim's licence is free, but its victim is still leaving when a higher priority arrives. */
  private static Scenario reclaimBesideAHigherPriority() {
    return cluster(node("n1").cpu("4"), node("n2").cpu("2")).inThisOrderOnly().kubelets(kubelets -> kubelets.withTerminationDelay(A_WHILE))
        .with(KaiQueue.of("owner", "").withQuota("cpu", 5000), KaiQueue.of("guest", "").withQuota("cpu", 0))
        .running(pod("loan").cpu("4").label(QUEUE, "guest").on("n1"), licensed("first").label(QUEUE, "owner").on("n2"))
        .after(Duration.ofMinutes(3)).arrives(licensed("winner").cpu("4").label(QUEUE, "owner")).after(Duration.ofSeconds(5))
        .arrives(licensed("higher").priority(10).preemptionPolicy("Never"))
        .then(stage -> assertThat(stage.pod("higher")).isPendingBecause("no free licence"));
  }

  @Tag("slow")
  @Test
  void aReclaimKeepsItsLicenceFromAHigherPriorityUntilItsWinnerIsDeleted() {
    reclaimBesideAHigherPriority().after(A_WHILE).then(stage -> assertThat(stage.pod("winner")).isOn("n1").evictsExactly("loan")).run();
    reclaimBesideAHigherPriority().when("the winner is deleted", stage -> stage.delete("winner")).after(Duration.ofSeconds(15))
        .then(stage -> assertThat(stage.pod("higher")).isOn("n2")).run();
  }

  @Test
  void aGangThatLacksALicenceTakesNone() {
    cluster(node("n1").cpu("8")).withPodGroups(podGroup("gang", 2)).running(licensed("a").on("n1"))
        .arrives(licensed("m1").podGroupName("gang"), licensed("m2").podGroupName("gang"), licensed("b"))
        .then(stage -> assertThat(stage.pod("m1")).isPendingBecause("no free licence"))
        .then(stage -> assertThat(stage.pod("b")).isOn("n1")).run();
  }

  @Test
  void aFitCheckCountsTheLicencesOfItsQuestionAndKeepsNone() throws InterruptedException {
    List<HasMetadata> objects = List.of(node("n1").cpu("8").pods(9).obj(), licensed("a").on("n1").obj());
    try (FitCheck check = configuration().fitCheckBuilder().load(objects)) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(licensed("b").obj(), licensed("c").obj()))).reason().orElseThrow())
          .contains("no free licence");
      assertThat(check.ask(FitQuestion.ofPods(List.of(licensed("d").obj()))).reason()).isEmpty();
    }
  }

  @Nested
  class DryRuns extends PreFilterContract<Licences> {
    @Override
    protected Licences create(Handle handle) {
      return new Licences(handle, new Licences.Args(Optional.of(3)));
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("licence", "cad") : pod;
    }
  }
}
