package io.berth.app.workload.internal;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The fields that an API server does not let an update change, as far as scheduling depends on them. */
final class ImmutableFields {
  private static final Map<String, List<String>> BY_KIND =
      Map.of(
          "Deployment", List.of("spec.selector"),
          "ReplicaSet", List.of("spec.selector"),
          "DaemonSet", List.of("spec.selector"),
          "StatefulSet", List.of("spec.selector", "spec.serviceName", "spec.volumeClaimTemplates", "spec.podManagementPolicy"),
          "Job", List.of("spec.template"),
          "Pod", List.of("spec.containers", "spec.initContainers", "spec.resources", "spec.priorityClassName", "spec.schedulerName"),
          "PriorityClass", List.of("value"),
          "ResourceClaim", List.of("spec.devices.requests"),
          "ResourceClaimTemplate", List.of("spec.spec.devices.requests"));

  private ImmutableFields() {}

  /** Returns the path of the first immutable field in which the objects differ. */
  static Optional<String> firstChanged(HasMetadata live, HasMetadata next) {
    boolean suspendedJob = Fields.get(live, "spec.suspend") instanceof Boolean suspended && suspended;
    if (suspendedJob || ManifestMerger.isInferred(live)) {
      return Optional.empty();
    }
    List<String> paths = new ArrayList<>(BY_KIND.getOrDefault(live.getKind(), List.of()));
    if (live instanceof Pod pod && pod.getSpec().getSchedulingGates().isEmpty()) {
      paths.addAll(List.of("spec.nodeSelector", "spec.affinity.nodeAffinity"));
    }
    return paths.stream().filter(path -> ManifestMerger.differ(tree(live), tree(next), path)).findFirst();
  }

  /** A pod's images may be changed. */
  private static Map<?, ?> tree(HasMetadata object) {
    if (!(object instanceof Pod pod)) {
      return Fields.tree(object);
    }
    Pod copy = Fields.with(pod, "spec.containers", withoutImages(pod.getSpec().getContainers()));
    copy.getSpec().setInitContainers(withoutImages(pod.getSpec().getInitContainers()));
    return Fields.tree(copy);
  }

  private static List<Container> withoutImages(List<Container> containers) {
    return containers.stream().map(container -> Fields.with(container, "image", null)).toList();
  }
}
