package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.SetMaps;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lost pods of a gang, a service or a job in the stored state. No object shows the node and the size of a pod that was deleted.
 *
 * <p>A loss that is too large for the state is cut pod by pod, so that a gang keeps most of its nodes.
 *
 * @param devices by node, or for a job by the UID of the pod
 */
record StoredLoss(String gang, List<Pod> pods, Map<String, List<AllocationResult>> devices, Instant firstGone, Instant lastGone) {
  /** Longer annotations are documents, such as the last applied configuration. */
  private static final int MAX_ANNOTATION_LENGTH = 256;
  /** An annotation with more values in one loss is about single pods, as the addresses and IDs that network plugins note. */
  private static final int MAX_VALUES_OF_ANNOTATION = 100;

  StoredLoss {
    if (pods.isEmpty() || !pods.stream().allMatch(pod -> pod.getMetadata() != null && pod.getSpec() != null)) {
      throw new IllegalArgumentException("a loss needs complete pods");
    }
  }

  static StatePart<StoredLoss> part(String name) {
    return StatePart.of(name, StoredLoss.class, Rank.ROOM).abbreviatedBy(StoredLoss::withoutAnnotationsOfSinglePods)
        .cutBy(StoredLoss::withoutFirstPods);
  }

  private StoredLoss withoutAnnotationsOfSinglePods() {
    Map<String, Set<String>> values = new HashMap<>();
    pods.forEach(pod -> pod.getMetadata().getAnnotations().forEach((key, value) -> SetMaps.add(values, key, value)));
    values.entrySet().removeIf(each -> each.getValue().size() <= MAX_VALUES_OF_ANNOTATION || AnnotationKeys.isRead(each.getKey()));
    if (values.isEmpty()) {
      return this;
    }
    List<Pod> copies = pods.stream().map(pod -> pod.edit().build()).toList();
    copies.forEach(copy -> copy.getMetadata().getAnnotations().keySet().removeAll(values.keySet()));
    return withPods(copies);
  }

  /** Cuts pods instead of entries, so that a gang which is too large for the state keeps most of its nodes. */
  private static List<StoredLoss> withoutFirstPods(List<StoredLoss> losses, double fraction) {
    int excess = (int) Math.ceil(fraction * losses.stream().mapToInt(loss -> loss.pods.size()).sum());
    List<StoredLoss> kept = new ArrayList<>();
    for (StoredLoss loss : losses) {
      if (excess < loss.pods.size()) {
        kept.add(excess <= 0 ? loss : loss.withPods(loss.pods.subList(excess, loss.pods.size())));
      }
      excess -= loss.pods.size();
    }
    return kept;
  }

  private StoredLoss withPods(List<Pod> some) {
    Map<String, List<AllocationResult>> theirDevices = new TreeMap<>(devices);
    theirDevices.keySet().retainAll(
        some.stream().flatMap(pod -> Stream.of(pod.getSpec().getNodeName(), pod.getMetadata().getUid())).collect(Collectors.toSet()));
    return new StoredLoss(gang, some, theirDevices, firstGone, lastGone);
  }

  /** Copies the collections now, and leaves the costly copies of the pods to the supplier's thread. */
  static Supplier<StoredLoss> snapshot(String gang, List<PodInfo> pods, Map<String, List<AllocationResult>> devices, Instant firstGone,
      Instant lastGone) {
    List<PodInfo> podsNow = List.copyOf(pods);
    Map<String, List<AllocationResult>> devicesNow = new HashMap<>(devices);
    return () -> of(gang, podsNow, devicesNow, firstGone, lastGone);
  }

  private static StoredLoss of(String gang, List<PodInfo> pods, Map<String, List<AllocationResult>> devices, Instant firstGone,
      Instant lastGone) {
    Map<String, List<AllocationResult>> bare = new TreeMap<>(devices);
    bare.replaceAll((node, allocations) -> allocations.stream()
        .map(allocation -> allocation.edit().editOrNewDevices().withConfig(List.of()).endDevices().build()).toList());
    return new StoredLoss(gang, pods.stream().map(StoredLoss::trimmed).toList(), bare, firstGone, lastGone);
  }

  /**
   * Returns a copy without the parts that are large or may contain secrets, such as commands and environments. It also lacks the
   * addresses and IDs that differ between the members of a gang, and that no plugin reads.
   */
  private static Pod trimmed(PodInfo pod) {
    Pod copy = pod.pod().edit().editMetadata().withManagedFields(List.of()).withResourceVersion(null).endMetadata()
        .editSpec().withEphemeralContainers(List.of()).endSpec().build();
    Map<String, String> annotations = new HashMap<>(requireNonNullElse(copy.getMetadata().getAnnotations(), Map.of()));
    annotations.values().removeIf(value -> value.length() > MAX_ANNOTATION_LENGTH);
    copy.getMetadata().setAnnotations(annotations);
    copy.getSpec().setContainers(trimmed(copy.getSpec().getContainers()));
    copy.getSpec().setInitContainers(trimmed(copy.getSpec().getInitContainers()));
    PodStatus status = copy.getStatus();
    if (status != null) {
      status.setPodIP(null);
      status.setPodIPs(List.of());
      status.setHostIP(null);
      status.setHostIPs(List.of());
      Stream.of(status.getContainerStatuses(), status.getInitContainerStatuses(), status.getEphemeralContainerStatuses())
          .filter(Objects::nonNull).flatMap(List::stream).forEach(StoredLoss::trim);
    }
    return copy;
  }

  private static List<Container> trimmed(@Nullable List<Container> containers) {
    return Stream.ofNullable(containers).flatMap(List::stream).map(each -> new ContainerBuilder().withName(each.getName())
        .withResources(each.getResources()).withPorts(each.getPorts()).withRestartPolicy(each.getRestartPolicy()).build()).toList();
  }

  /** The message of a terminated container can be the end of its log. */
  private static void trim(ContainerStatus status) {
    status.setState(null);
    status.setLastState(null);
    status.setContainerID(null);
    status.setVolumeMounts(List.of());
  }
}
