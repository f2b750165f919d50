package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lost pods of a gang, a service or a job in the stored state. No object shows the node and the size of a pod that was deleted.
 *
 * @param devices by node
 */
record StoredLoss(String gang, List<Pod> pods, Map<String, List<AllocationResult>> devices, Instant firstGone, Instant lastGone) {
  /** Longer annotations are documents, such as the last applied configuration. */
  private static final int MAX_ANNOTATION_LENGTH = 256;

  StoredLoss {
    if (pods.isEmpty() || !pods.stream().allMatch(pod -> pod.getMetadata() != null && pod.getSpec() != null)) {
      throw new IllegalArgumentException("a loss needs complete pods");
    }
  }

  static StoredLoss of(String gang, List<PodInfo> pods, Map<String, List<AllocationResult>> devices, Instant firstGone, Instant lastGone) {
    Map<String, List<AllocationResult>> bare = new TreeMap<>(devices);
    bare.replaceAll((node, allocations) -> allocations.stream()
        .map(allocation -> allocation.edit().editOrNewDevices().withConfig(List.of()).endDevices().build()).toList());
    return new StoredLoss(gang, pods.stream().map(StoredLoss::trimmed).toList(), bare, firstGone, lastGone);
  }

  /** Returns a copy without the parts that are large or may contain secrets, such as commands and environments. */
  private static Pod trimmed(PodInfo pod) {
    Pod copy = pod.pod().edit().editMetadata().withManagedFields(List.of()).endMetadata()
        .editSpec().withEphemeralContainers(List.of()).endSpec().build();
    Map<String, String> annotations = new HashMap<>(requireNonNullElse(copy.getMetadata().getAnnotations(), Map.of()));
    annotations.values().removeIf(value -> value.length() > MAX_ANNOTATION_LENGTH);
    copy.getMetadata().setAnnotations(annotations);
    copy.getSpec().setContainers(trimmed(copy.getSpec().getContainers()));
    copy.getSpec().setInitContainers(trimmed(copy.getSpec().getInitContainers()));
    PodStatus status = copy.getStatus();
    if (status != null) {
      Stream.of(status.getContainerStatuses(), status.getInitContainerStatuses(), status.getEphemeralContainerStatuses())
          .filter(Objects::nonNull).flatMap(List::stream).forEach(StoredLoss::dropMessages);
    }
    return copy;
  }

  private static List<Container> trimmed(@Nullable List<Container> containers) {
    return Stream.ofNullable(containers).flatMap(List::stream).map(each -> new ContainerBuilder().withName(each.getName())
        .withResources(each.getResources()).withPorts(each.getPorts()).withRestartPolicy(each.getRestartPolicy()).build()).toList();
  }

  /** The message of a terminated container can be the end of its log. */
  private static void dropMessages(ContainerStatus status) {
    status.setState(null);
    status.setLastState(null);
  }
}
