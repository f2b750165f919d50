package io.berth.objects.internal;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kubelet's report that it cannot start a container, so that the pod does no work. A pull in progress and a running init container are
 * no error. Nor is a sidecar that fails beside a running main container, which is one with GPUs or other devices, or else the first.
 *
 * @param reason one of the {@link #REASONS}
 */
public record StartError(String container, String reason) {
  /** The kubelet's reasons for a container that waits after an error. Pods are evicted for these, so an unknown reason does not count. */
  public static final List<String> REASONS = List.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
      "ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed", "CreateContainerConfigError", "CreateContainerError",
      "PreCreateHookError", "PreStartHookError", "PostStartHookError", "RunContainerError", "CrashLoopBackOff");

  /** Returns the first error in the pod's status. */
  public static Optional<StartError> of(Pod pod) {
    PodStatus status = pod.getStatus();
    if (status == null || (firstIn(status.getInitContainerStatuses()).isEmpty() && firstIn(status.getContainerStatuses()).isEmpty())) {
      return Optional.empty();
    }
    Set<String> names = mainContainersOf(pod);
    List<ContainerStatus> main = all(status.getContainerStatuses()).filter(container -> names.contains(container.getName())).toList();
    boolean works = main.stream().anyMatch(container -> container.getState() != null && container.getState().getRunning() != null);
    return works ? Optional.empty() : firstIn(status.getInitContainerStatuses()).or(() -> firstIn(main));
  }

  private static Optional<StartError> firstIn(@Nullable List<ContainerStatus> containers) {
    for (ContainerStatus container : Objects.requireNonNullElse(containers, List.<ContainerStatus>of())) {
      ContainerState state = container.getState();
      String reason = state == null || state.getWaiting() == null ? null : state.getWaiting().getReason();
      if (reason != null && REASONS.contains(reason)) {
        return Optional.of(new StartError(String.valueOf(container.getName()), reason));
      }
    }
    return Optional.empty();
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
