package io.berth.scenario;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PodEndsScenarioTest {
  private static Scenario aPodWaitsForAJob() {
    return Scenario.withNodes(node("n1").cpu("1")).strict()
        .running(pod("trainer").cpu("1").ownerReference("batch/v1", "Job", "j").on("n1"))
        .arrives(pod("next").cpu("1"));
  }

  private static List<String> endsAndBindings(Stage stage) {
    return stage.world().story().lines().stream().map(String::strip).filter(line -> line.matches(".*  (pod|scheduler binds) .*")).toList();
  }

  @Test
  void aJobsPodEndsAfterAMinuteAndBeforeTheNextIsBound() {
    aPodWaitsForAJob().after(Duration.ofMinutes(2))
        .then(stage -> assertThat(endsAndBindings(stage))
            .containsExactly("60.000  pod trainer on n1 ends as Succeeded", "60.000  scheduler binds next to n1"))
        .run();
  }

  @Test
  void aFailedPodIsToldOnceAlthoughItIsDeletedLater() {
    aPodWaitsForAJob().kubelets(options -> options.withFailing(pod -> true)).after(Duration.ofMinutes(2))
        .when("it is cleaned up", stage -> stage.delete("trainer")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(endsAndBindings(stage)).filteredOn(line -> line.contains("trainer"))
            .containsExactly("60.000  pod trainer on n1 ends as Failed"))
        .run();
  }

  @Test
  void aDeletedPodIsToldWhenItsKubeletHasEndedIt() {
    aPodWaitsForAJob().when("it is deleted", stage -> stage.delete("trainer")).after(Duration.ofSeconds(10))
        .then(stage -> assertThat(endsAndBindings(stage))
            .containsExactly("1.000  pod trainer on n1 ends after its deletion", "1.000  scheduler binds next to n1"))
        .run();
  }

  @Test
  void aPodWithoutAGracePeriodIsGoneAtOnce() {
    Scenario.withNodes(node("n1")).strict().running(pod("web").zeroTerminationGracePeriod().on("n1"))
        .when("it is deleted", stage -> stage.delete("web"))
        .then(stage -> assertThat(endsAndBindings(stage)).containsExactly("0.000  pod web on n1 is gone"))
        .run();
  }
}
