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
}
