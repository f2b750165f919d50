package io.berth.simulator;

import io.berth.objects.internal.Beans;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statuses of pods whose containers do not start or crash, and of pods that never end. Pure. A method that may return null does so if
 * the pod has that status.
 *
 * <p>Source: pkg/kubelet (kubelet_pods.go, status/generate.go), v1.38.0.
 */
final class FaultStatus {
  static final int CRASH_EXIT_CODE = 1;

  private FaultStatus() {}

  static @Nullable PodStatus withoutSandbox(Pod pod, Instant admitted, Instant now) {
    PodCondition sandbox = KubeletStatus.condition(KubeletStatus.SANDBOX, "False", "PodSandboxNotReady");
    sandbox.setMessage("no pod sandbox exists");
    return pending(pod, sandbox, ordinaryWait(pod), admitted, now);
  }

  /** The error is that of the first init container if the pod has one. */
  static @Nullable PodStatus withStartError(Pod pod, String reason, Instant admitted, Instant now) {
    return pending(pod, KubeletStatus.condition(KubeletStatus.SANDBOX, "True", null), reason, admitted, now);
  }

  private static String ordinaryWait(Pod pod) {
    return pod.getSpec().getInitContainers().isEmpty() ? "ContainerCreating" : "PodInitializing";
  }

  private static @Nullable PodStatus pending(Pod pod, PodCondition sandbox, String reason, Instant admitted, Instant now) {
    List<Container> init = pod.getSpec().getInitContainers();
    Function<Container, ContainerStatus> waits = container -> {
      boolean isNext = init.isEmpty() || init.getFirst().getName().equals(container.getName());
      return container(pod, container, waiting(isNext ? reason : ordinaryWait(pod), null), null, 0);
    };
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setStartTime(Objects.requireNonNullElseGet(status.getStartTime(), () -> KubeletStatus.text(admitted)));
    status.setInitContainerStatuses(init.stream().map(waits).toList());
    status.setContainerStatuses(pod.getSpec().getContainers().stream().map(waits).toList());
    PodCondition initialized = KubeletStatus.condition("Initialized", "True", null);
    if (!init.isEmpty()) {
      initialized = KubeletStatus.condition("Initialized", "False", "ContainersNotInitialized");
      initialized.setMessage("containers with incomplete status: " + names(init));
    }
    List<PodCondition> conditions = PodRules.withCondition(status.getConditions(), sandbox, KubeletStatus.text(now));
    status.setConditions(unready(pod, PodRules.withCondition(conditions, initialized, KubeletStatus.text(now)), now));
    return status.equals(pod.getStatus()) ? null : status;
  }

  static ContainerState terminated(Instant started, Instant finished) {
    return new ContainerStateBuilder().withNewTerminated().withExitCode(CRASH_EXIT_CODE).withReason("Error")
        .withStartedAt(KubeletStatus.text(started)).withFinishedAt(KubeletStatus.text(finished)).endTerminated().build();
  }

  /** Returns the final status of a pod that has crashed and is never restarted. */
  static PodStatus failed(Pod pod, ContainerState terminated, Instant now) {
    PodStatus status = KubeletStatus.ended(pod, CRASH_EXIT_CODE, now);
    status.getContainerStatuses().forEach(container -> container.setState(terminated));
    return status;
  }

  /** The containers and the sandbox have stopped. But a kubelet reports no final phase until it has unprepared the pod's devices. */
  static @Nullable PodStatus hanging(Pod pod, int exitCode, Instant now) {
    PodCondition sandbox = PodRules.condition(pod, KubeletStatus.SANDBOX);
    if (sandbox != null && "False".equals(sandbox.getStatus())) {
      return null;
    }
    PodStatus status = KubeletStatus.ended(pod, exitCode, now);
    status.setPhase(pod.getStatus().getPhase());
    return status;
  }

  static @Nullable PodStatus crashed(Pod pod, ContainerState terminated, @Nullable ContainerState last, int restarts, Instant now) {
    return withContainers(pod, container -> container(pod, container, terminated, last, restarts), now);
  }

  static @Nullable PodStatus backingOff(Pod pod, Duration backOff, ContainerState last, int restarts, Instant now) {
    String time = (backOff.toMinutes() > 0 ? backOff.toMinutes() + "m" : "") + backOff.toSecondsPart() + "s";
    String ofPod = pod.getMetadata().getName() + "_" + pod.getMetadata().getNamespace() + "(" + pod.getMetadata().getUid() + ")";
    return withContainers(pod, container -> {
      String message = "back-off " + time + " restarting failed container=" + container.getName() + " pod=" + ofPod;
      return container(pod, container, waiting("CrashLoopBackOff", message), last, restarts);
    }, now);
  }

  static @Nullable PodStatus restarted(Pod pod, Instant started, ContainerState last, int restarts, Instant now) {
    ContainerState running = new ContainerStateBuilder().withNewRunning(KubeletStatus.text(started)).build();
    return withContainers(pod, container -> container(pod, container, running, last, restarts), now);
  }

  private static @Nullable PodStatus withContainers(Pod pod, Function<Container, ContainerStatus> statusOf, Instant now) {
    List<ContainerStatus> containers = pod.getSpec().getContainers().stream().map(statusOf).toList();
    if (containers.equals(pod.getStatus().getContainerStatuses())) {
      return null;
    }
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setContainerStatuses(containers);
    status.setConditions(containers.stream().allMatch(ContainerStatus::getReady)
        ? KubeletStatus.readiness(status.getConditions(), true, now)
        : unready(pod, status.getConditions(), now));
    return status;
  }

  private static ContainerStatus container(Pod pod, Container spec, ContainerState state, @Nullable ContainerState last, int restarts) {
    ContainerStatus before = PodAllocation.status(pod, spec.getName());
    ContainerStatus status = before == null ? new ContainerStatus() : Beans.shallow(before);
    status.setName(spec.getName());
    status.setImage(spec.getImage());
    status.setReady(state.getRunning() != null);
    status.setStarted(state.getRunning() != null);
    status.setState(state);
    status.setLastState(last);
    status.setRestartCount(restarts);
    return status;
  }

  private static ContainerState waiting(String reason, @Nullable String message) {
    return new ContainerStateBuilder().withNewWaiting().withReason(reason).withMessage(message).endWaiting().build();
  }

  private static List<PodCondition> unready(Pod pod, List<PodCondition> before, Instant now) {
    List<PodCondition> conditions = before;
    for (String type : List.of("ContainersReady", "Ready")) {
      PodCondition next = KubeletStatus.condition(type, "False", "ContainersNotReady");
      next.setMessage("containers with unready status: " + names(pod.getSpec().getContainers()));
      conditions = PodRules.withCondition(conditions, next, KubeletStatus.text(now));
    }
    return List.copyOf(conditions);
  }

  private static String names(List<Container> containers) {
    return containers.stream().map(Container::getName).collect(Collectors.joining(" ", "[", "]"));
  }
}
