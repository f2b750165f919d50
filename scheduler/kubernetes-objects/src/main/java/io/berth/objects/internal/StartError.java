package io.berth.objects.internal;

import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.Timestamps;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kubelet's report that it cannot start a container, so that the pod does no work. A pull in progress and a running init container are
 * no error, and nor is a crash after a long run. A sidecar's error counts only while it keeps the other containers from starting. The main
 * containers are those with GPUs or other devices, or else the first, and there is no error while one of them runs.
 *
 * <p>A missing sandbox is the only sign of a missing Secret, a volume that does not attach, or a claim that is not prepared. But before
 * Kubernetes 1.36, a pod that pulls its image shows it too.
 *
 * @param container empty if the pod {@linkplain #lacksSandbox lacks its sandbox}
 * @param reason one of the {@link #REASONS}, or {@code PodSandboxNotReady}
 */
public record StartError(String container, String reason) {
  /** A crash after a shorter run is an error. After this time, the kubelet too forgets a container's earlier crashes. */
  public static final Duration SHORT_RUN = Duration.ofMinutes(10);

  /** The condition that is false while a pod has no sandbox. */
  public static final String SANDBOX_CONDITION = "PodReadyToStartContainers";

  /** The condition that is false until a pod's init containers have ended, and its sidecars have started. */
  public static final String INITIALIZED_CONDITION = "Initialized";

  /** The kubelet's reasons for a container that waits after an error. Pods are evicted for these, so an unknown reason does not count. */
  public static final List<String> REASONS = List.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
      "ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed", "CreateContainerConfigError", "CreateContainerError",
      "PreCreateHookError", "PreStartHookError", "PostStartHookError", "RunContainerError", "CrashLoopBackOff");

  private static final String CRASH_LOOP = "CrashLoopBackOff";
  private static final StartError NO_SANDBOX = new StartError("", "PodSandboxNotReady");

  /** Returns the first error in the pod's status. A pod that has ended or is being deleted has none. */
  public static Optional<StartError> of(Pod pod) {
    PodStatus status = pod.getStatus();
    if (status == null) {
      return Optional.empty();
    }
    boolean lacksSandbox = isFalse(pod, SANDBOX_CONDITION);
    if ((!lacksSandbox && !anyFails(status.getInitContainerStatuses()) && !anyFails(status.getContainerStatuses())) || runs(pod)) {
      return Optional.empty();
    }
    if (pod.isMarkedForDeletion() || PodPhases.isFinished(status) || (lacksSandbox && hasStoppedForGood(pod))) {
      return Optional.empty();
    }
    return ofInitContainers(pod).or(() -> mainStatusesOf(pod).flatMap(container -> of(container).stream()).findFirst())
        .or(() -> lacksSandbox ? Optional.of(NO_SANDBOX) : Optional.empty());
  }

  /** A kubelet stops the sandbox of a pod that has ended, but reports the final phase only when it has unprepared the pod's devices. */
  private static boolean hasStoppedForGood(Pod pod) {
    String policy = pod.getSpec() == null ? null : pod.getSpec().getRestartPolicy();
    List<ContainerStatus> main = mainStatusesOf(pod).toList();
    for (ContainerStatus container : main) {
      ContainerStateTerminated end = endIn(container.getState());
      if (end == null || !("Never".equals(policy) || ("OnFailure".equals(policy) && !hasFailed(end)))) {
        return false;
      }
    }
    return !main.isEmpty();
  }

  /** Returns whether the container has run, and keeps crashing. */
  public boolean isCrash() {
    return reason.equals(CRASH_LOOP);
  }

  /** Returns whether the pod's only error is that it has no sandbox. */
  public boolean lacksSandbox() {
    return equals(NO_SANDBOX);
  }

  /** Returns whether a main container runs. In saved and simulated pods, a running container has no state. */
  public static boolean runs(Pod pod) {
    boolean hasStarted = pod.getStatus() != null && "Running".equals(pod.getStatus().getPhase());
    List<ContainerStatus> main = mainStatusesOf(pod).toList();
    return main.isEmpty() ? hasStarted : main.stream().map(ContainerStatus::getState)
        .anyMatch(state -> state == null ? hasStarted : state.getRunning() != null);
  }

  /** Returns whether the kubelet is still preparing the pod, as by a pull or an init container. */
  public static boolean isStarting(Pod pod) {
    return pod.getStatus() != null && "Pending".equals(pod.getStatus().getPhase()) && mainStatusesOf(pod).findAny().isPresent()
        && !runs(pod) && of(pod).filter(error -> !error.lacksSandbox()).isEmpty();
  }

  /** Returns whether the pod runs or retries an init container that is no sidecar. A pod that pulls an image does neither. */
  public static boolean isInitializing(Pod pod) {
    return isFalse(pod, INITIALIZED_CONDITION) && all(pod.getStatus().getInitContainerStatuses())
        .anyMatch(container -> !isSidecar(pod, container) && runsOrRetries(container.getState()));
  }

  private static boolean runsOrRetries(@Nullable ContainerState state) {
    if (state != null && state.getWaiting() != null) {
      return CRASH_LOOP.equals(state.getWaiting().getReason());
    }
    ContainerStateTerminated end = endIn(state);
    return end == null || hasFailed(end);
  }

  /** Returns whether this error of the pod is that of a main container. */
  public boolean isOfMainContainer(Pod pod) {
    return mainContainersOf(pod).contains(container);
  }

  /** Returns how often the pod's main containers have restarted. */
  public static int restartsOf(Pod pod) {
    return mainStatusesOf(pod).mapToInt(StartError::restartsOf).sum();
  }

  /** Returns whether the container has crashed, and has done so before. The kubelet shows {@code CrashLoopBackOff} only a minute later. */
  public static boolean hasCrashedAgain(ContainerStatus container) {
    ContainerStateTerminated end = endIn(container.getState());
    return end != null && restartsOf(container) > 0 && hasFailed(end);
  }

  private static boolean hasFailed(ContainerStateTerminated end) {
    return Objects.requireNonNullElse(end.getExitCode(), 0) != 0;
  }

  private static int restartsOf(ContainerStatus container) {
    return Objects.requireNonNullElse(container.getRestartCount(), 0);
  }

  private static boolean anyFails(@Nullable List<ContainerStatus> containers) {
    for (ContainerStatus container : Objects.requireNonNullElse(containers, List.<ContainerStatus>of())) {
      if (of(container).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static Optional<StartError> of(ContainerStatus container) {
    ContainerState state = container.getState();
    String reason = state == null || state.getWaiting() == null ? null : state.getWaiting().getReason();
    if (hasCrashedAgain(container)) {
      reason = CRASH_LOOP;
    }
    if (reason == null || !REASONS.contains(reason)) {
      return Optional.empty();
    }
    ContainerStateTerminated lastRun = endIn(state) != null ? endIn(state) : endIn(container.getLastState());
    return reason.equals(CRASH_LOOP) && lastRun != null && wasLong(lastRun)
        ? Optional.empty()
        : Optional.of(new StartError(String.valueOf(container.getName()), reason));
  }

  private static @Nullable ContainerStateTerminated endIn(@Nullable ContainerState state) {
    return state == null ? null : state.getTerminated();
  }

  /** A container that could not be run has the start of the epoch as its own. */
  private static boolean wasLong(ContainerStateTerminated run) {
    return Timestamps.parse(run.getStartedAt()).filter(Instant.EPOCH::isBefore)
        .flatMap(start -> Timestamps.parse(run.getFinishedAt()).map(end -> Duration.between(start, end)))
        .filter(length -> length.compareTo(SHORT_RUN) >= 0).isPresent();
  }

  /** Init containers start in order, so only the last one that has been reached can keep the pod from going on. */
  private static Optional<StartError> ofInitContainers(Pod pod) {
    for (ContainerStatus container : all(pod.getStatus().getInitContainerStatuses()).toList().reversed()) {
      Optional<StartError> error = of(container);
      if (error.isPresent()) {
        return isSidecar(pod, container) && !isFalse(pod, INITIALIZED_CONDITION) ? Optional.empty() : error;
      }
      if (container.getState() == null || container.getState().getWaiting() == null) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static boolean isSidecar(Pod pod, ContainerStatus init) {
    return pod.getSpec() != null && all(pod.getSpec().getInitContainers())
        .anyMatch(container -> Objects.equals(container.getName(), init.getName()) && "Always".equals(container.getRestartPolicy()));
  }

  private static boolean isFalse(Pod pod, String type) {
    PodCondition condition = PodConditions.find(pod, type);
    return condition != null && "False".equals(condition.getStatus());
  }

  private static Stream<ContainerStatus> mainStatusesOf(Pod pod) {
    Set<String> names = mainContainersOf(pod);
    return all(pod.getStatus() == null ? null : pod.getStatus().getContainerStatuses())
        .filter(container -> names.contains(container.getName()));
  }

  private static Set<String> mainContainersOf(Pod pod) {
    List<Container> containers = pod.getSpec() == null ? List.of() : all(pod.getSpec().getContainers()).toList();
    boolean anyHasDevices = containers.stream().anyMatch(StartError::hasDevices);
    Stream<Container> main = anyHasDevices ? containers.stream().filter(StartError::hasDevices) : containers.stream().limit(1);
    return main.map(Container::getName).collect(Collectors.toSet());
  }

  /** The name of an extended resource has a domain. */
  private static boolean hasDevices(Container container) {
    ResourceRequirements resources = container.getResources();
    return resources != null
        && (all(resources.getClaims()).findAny().isPresent() || Stream.of(resources.getLimits(), resources.getRequests())
            .filter(Objects::nonNull).flatMap(amounts -> amounts.keySet().stream()).anyMatch(name -> name.contains("/")));
  }

  private static <T> Stream<T> all(@Nullable List<T> items) {
    return items == null ? Stream.empty() : items.stream();
  }
}
