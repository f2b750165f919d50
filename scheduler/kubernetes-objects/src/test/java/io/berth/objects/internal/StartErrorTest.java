package io.berth.objects.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartErrorTest {
  private static ContainerStatus status(String container, String state) {
    ContainerStateBuilder built = switch (state) {
      case "runs" -> new ContainerStateBuilder().withNewRunning().endRunning();
      case "done" -> new ContainerStateBuilder().withNewTerminated().withExitCode(0).endTerminated();
      default -> new ContainerStateBuilder().withNewWaiting().withReason(state).endWaiting();
    };
    return new ContainerStatusBuilder().withName(container).withState(built.build()).build();
  }

  @ParameterizedTest
  @CsvSource({
    "nvidia.com/gpu, done, runs, ImagePullBackOff, second",
    "nvidia.com/gpu, CrashLoopBackOff, PodInitializing, PodInitializing, init",
    "nvidia.com/gpu, runs, PodInitializing, PodInitializing, ''",
    "nvidia.com/gpu, done, ErrImagePull, ContainerCreating, ''",
    "nvidia.com/gpu, done, CrashLoopBackOff, runs, ''",
    "nvidia.com/gpu, CrashLoopBackOff, runs, runs, ''",
    "cpu, done, InvalidImageName, runs, first",
    "cpu, done, runs, InvalidImageName, ''"})
  void onlyAnErrorThatKeepsTheMainContainerFromRunningCounts(String limitOfSecond, String init, String first, String second,
      String failing) {
    Pod pod = new PodBuilder().withNewSpec().addNewContainer().withName("first").endContainer()
        .addNewContainer().withName("second").withNewResources().addToLimits(limitOfSecond, new Quantity("1")).endResources().endContainer()
        .endSpec().withNewStatus().withInitContainerStatuses(status("init", init))
        .withContainerStatuses(status("first", first), status("second", second)).endStatus().build();

    assertThat(StartError.of(pod).map(StartError::container).orElse("")).isEqualTo(failing);
  }

  private static Pod podWith(ContainerStatus main, String falseCondition, ContainerStatus... init) {
    return new PodBuilder().withNewSpec().addNewContainer().withName("main").endContainer()
        .addNewInitContainer().withName("sidecar").withRestartPolicy("Always").endInitContainer()
        .addNewInitContainer().withName("loader").endInitContainer().endSpec()
        .withNewStatus().addNewCondition().withType(falseCondition).withStatus("False").endCondition()
        .withContainerStatuses(main).withInitContainerStatuses(init).endStatus().build();
  }

  @ParameterizedTest
  @CsvSource({
    "Initialized, PodInitializing, PodInitializing, sidecar",
    "Initialized, runs, PodInitializing, ''",
    "Ready, done, PodInitializing, ''",
    "Ready, done, done, ''"})
  void aCrashingSidecarCountsOnlyWhileNothingBehindItStarts(String falseCondition, String loader, String main, String failing) {
    Pod pod = podWith(status("main", main), falseCondition, status("sidecar", "CrashLoopBackOff"), status("loader", loader));

    assertThat(StartError.of(pod).map(StartError::container).orElse("")).isEqualTo(failing);
  }

  @ParameterizedTest
  @CsvSource({"ContainerCreating, PodSandboxNotReady", "ImagePullBackOff, ImagePullBackOff", "runs, ''"})
  void aMissingSandboxIsTheErrorIfThereIsNoOther(String main, String reason) {
    Pod pod = podWith(status("main", main), "PodReadyToStartContainers");

    assertThat(StartError.of(pod).map(StartError::reason).orElse("")).isEqualTo(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1, 1, 2026-01-01T00:50:01Z, true",
    "false, 1, 1, 2026-01-01T00:50:00Z, false",
    "false, 0, 1, 2026-01-01T00:59:00Z, false",
    "false, 1, 0, 2026-01-01T00:59:00Z, false",
    "true, 1, 1, 2026-01-01T00:59:00Z, true",
    "true, 1, 1, 2026-01-01T00:30:00Z, false",
    "true, 1, 128, 1970-01-01T00:00:00Z, true"})
  void onlyARepeatedCrashAfterAShortRunIsAnError(boolean backsOff, int restarts, int exitCode, String start, boolean isError) {
    var crash = new ContainerStateBuilder().withNewTerminated().withExitCode(exitCode).withStartedAt(start)
        .withFinishedAt("2026-01-01T01:00:00Z").endTerminated().build();
    ContainerStatusBuilder main = status("main", "CrashLoopBackOff").toBuilder().withRestartCount(restarts);

    Pod pod = podWith((backsOff ? main.withLastState(crash) : main.withState(crash)).build(), "Ready");

    assertThat(StartError.of(pod).isPresent()).isEqualTo(isError);
  }

  @ParameterizedTest
  @CsvSource({
    "Succeeded, Never, 0, false, false",
    "Failed, OnFailure, 1, false, false",
    "Running, Always, 137, true, false",
    "Running, Never, 1, false, false",
    "Running, OnFailure, 0, false, false",
    "Running, OnFailure, 255, false, true",
    "Running, Always, 0, false, true"})
  void aStoppedPodHasAnErrorOnlyIfItShouldRunAgain(String phase, String policy, int exitCode, boolean isDeleted, boolean isError) {
    ContainerStatus stopped = new ContainerStatusBuilder().withName("main").withRestartCount(3)
        .withNewState().withNewTerminated().withExitCode(exitCode).endTerminated().endState().build();

    Pod pod = podWith(stopped, "PodReadyToStartContainers").edit()
        .withNewMetadata().withDeletionTimestamp(isDeleted ? "2026-01-01T00:00:00Z" : null).endMetadata()
        .editSpec().withRestartPolicy(policy).endSpec().editStatus().withPhase(phase).endStatus().build();

    assertThat(StartError.of(pod).isPresent()).isEqualTo(isError);
  }
}
