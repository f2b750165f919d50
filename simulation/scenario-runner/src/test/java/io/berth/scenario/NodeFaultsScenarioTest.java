package io.berth.scenario;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.NodeFault;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class NodeFaultsScenarioTest {
  private static Scenario broken(NodeFault fault) {
    return Scenario.withNodes(node("n1").cpu("4")).when("n1 breaks", stage -> stage.breakNode("n1", fault));
  }

  private static @Nullable Pod stored(Stage stage, String name) {
    return stage.cluster().get(ResourceKind.PODS, "default", name);
  }

  private static PodStatus status(Stage stage, String name) {
    return requireNonNull(stored(stage, name)).getStatus();
  }

  private static ContainerStatus container(Stage stage) {
    return status(stage, "a").getContainerStatuses().getFirst();
  }

  private static List<String> conditions(Stage stage) {
    return status(stage, "a").getConditions().stream().map(condition -> condition.getType() + "=" + condition.getStatus()).toList();
  }

  @Test
  void aNodeRefusesOnlyItsCountOfPods() {
    broken(NodeFault.refusesPods().withReason("TopologyAffinityError").withCount(1))
        .arrives(pod("a").cpu("1")).arrives(pod("b").cpu("1")).after(ofSeconds(5))
        .then(stage -> {
          assertThat(status(stage, "a")).extracting(PodStatus::getPhase, PodStatus::getReason, PodStatus::getMessage)
              .containsExactly("Failed", "TopologyAffinityError", "Pod was rejected: Resources cannot be allocated with Topology locality");
          assertThat(conditions(stage)).isEmpty();
          assertThat(status(stage, "b").getPhase()).isEqualTo("Running");
        }).run();
  }

  @Test
  void aWatchWithoutFailedPodsReportsARefusedPodAsDeletedInItsPreviousState() {
    List<String> deletions = new ArrayList<>();
    EventSink<Pod> sink = new EventSink<>() {
      @Override
      public void added(Pod pod) {}

      @Override
      public void updated(Pod before, Pod pod) {}

      @Override
      public void deleted(Pod last, boolean finalStateUnknown) {
        deletions.add(last.getStatus().getPhase() + " on " + last.getSpec().getNodeName());
      }

      @Override
      public void synced() {}

      @Override
      public void stopped(@Nullable Throwable cause) {}
    };
    broken(NodeFault.refusesPods())
        .when("a watch opens", stage -> {
          deletions.clear();
          stage.cluster().watchPodsExcept(List.of("Failed"), sink);
        })
        .arrives(pod("a").cpu("1")).after(ofSeconds(5))
        .then(_ -> assertThat(deletions).containsExactly("Pending on n1")).run();
  }

  @Test
  void aPodWithoutASandboxStartsAfterTheRepair() {
    broken(NodeFault.noSandbox()).arrives(pod("a").cpu("1")).after(ofMinutes(10))
        .then(stage -> {
          assertThat(status(stage, "a").getPhase()).isEqualTo("Pending");
          assertThat(container(stage).getState().getWaiting().getReason()).isEqualTo("ContainerCreating");
          assertThat(conditions(stage)).contains("PodReadyToStartContainers=False", "Ready=False");
        })
        .when("n1 is repaired", stage -> stage.repairNode("n1"))
        .then(stage -> assertThat(conditions(stage)).contains("PodReadyToStartContainers=True", "Ready=True")).run();
  }

  @Test
  void aHangingPodEndsWithTheRepair() {
    broken(NodeFault.neverEndsPods()).arrives(pod("a").cpu("1")).after(ofSeconds(5))
        .when("it is deleted", stage -> stage.delete("a")).after(ofMinutes(10))
        .then(stage -> {
          assertThat(status(stage, "a").getPhase()).isEqualTo("Running");
          assertThat(container(stage).getState().getTerminated().getReason()).isEqualTo("Error");
          assertThat(conditions(stage)).contains("PodReadyToStartContainers=False", "Ready=False");
        })
        .when("n1 is repaired", stage -> stage.repairNode("n1"))
        .then(stage -> assertThat(stored(stage, "a")).isNull()).run();
  }

  @Test
  void aPodThatIsDeletedInItsBackOffKeepsTheExitCodeOfItsCrash() {
    broken(NodeFault.neverEndsPods()).arrives(pod("a").cpu("1").annotation("berth.io/simulated-crash-after", "100s"))
        .after(ofMinutes(10))
        .when("it is deleted", stage -> stage.delete("a")).after(ofMinutes(1))
        .then(stage -> assertThat(container(stage).getState().getTerminated().getExitCode()).isEqualTo(1)).run();
  }

  @Test
  void aPodThatIsDeletedBeforeItsStartCountsAsKilled() {
    broken(NodeFault.noSandbox()).arrives(pod("a").cpu("1").finalizer("example.com/keep")).after(ofMinutes(10))
        .when("it is deleted", stage -> stage.delete("a")).after(ofMinutes(1))
        .then(stage -> assertThat(container(stage).getState().getTerminated().getExitCode()).isEqualTo(137)).run();
  }

  /** The pod starts at 1 s. It crashes at 101, 202, 313, 434 and 575 s, and then backs off for 80 s. */
  @Test
  void aCrashedContainerIsTerminatedThenBacksOffThenRestarts() {
    Scenario.withNodes(node("n1").cpu("4")).arrives(pod("a").cpu("1").annotation("berth.io/simulated-crash-after", "100s"))
        .after(ofMinutes(10))
        .then(stage -> {
          assertThat(container(stage).getRestartCount()).isEqualTo(4);
          assertThat(container(stage).getState().getTerminated().getFinishedAt()).isEqualTo("2026-01-01T00:09:35Z");
          assertThat(container(stage).getLastState().getTerminated().getFinishedAt()).isEqualTo("2026-01-01T00:07:14Z");
          assertThat(conditions(stage)).contains("Ready=False");
        })
        .after(ofSeconds(52))
        .then(stage -> {
          assertThat(container(stage).getState().getWaiting().getReason()).isEqualTo("CrashLoopBackOff");
          assertThat(container(stage).getState().getWaiting().getMessage()).startsWith("back-off 1m20s restarting failed container=");
          assertThat(container(stage).getLastState().getTerminated().getFinishedAt()).isEqualTo("2026-01-01T00:09:35Z");
        })
        .after(ofSeconds(10))
        .then(stage -> {
          assertThat(container(stage).getRestartCount()).isEqualTo(5);
          assertThat(container(stage).getState().getRunning().getStartedAt()).isEqualTo("2026-01-01T00:10:56Z");
          assertThat(conditions(stage)).contains("Ready=True");
        }).run();
  }
}
