package io.berth.framework.resource;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.LikelyMistakes;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Warnings about the resources of a pod that has never met an API server. The formulas expect a stored pod: the server has copied each
 * limit that has no request, and has refused unknown names. Without that, both count as nothing.
 */
final class HandwrittenPods {
  private HandwrittenPods() {}

  static void check(Pod pod) {
    boolean stored = pod.getMetadata() != null && pod.getMetadata().getUid() != null;
    PodSpec spec = pod.getSpec();
    if (stored || spec == null) {
      return;
    }
    Stream.concat(Stream.ofNullable(spec.getInitContainers()), Stream.ofNullable(spec.getContainers())).flatMap(List::stream)
        .map(Container::getResources).filter(Objects::nonNull).forEach(HandwrittenPods::checkContainer);
  }

  private static void checkContainer(ResourceRequirements resources) {
    Map<String, Quantity> requests = requireNonNullElse(resources.getRequests(), Map.of());
    Map<String, Quantity> limits = requireNonNullElse(resources.getLimits(), Map.of());
    for (String name : requests.keySet()) {
      if (!ResourceName.of(name).isAccounted()) {
        LikelyMistakes.inInput().warn("a pod requests the unknown resource \"" + name
            + "\", which is not counted; use cpu, memory, ephemeral-storage, or a name with a domain such as nvidia.com/gpu");
      }
    }
    for (String name : limits.keySet()) {
      if (!requests.containsKey(name)) {
        LikelyMistakes.inInput().warn("a pod has a limit for " + name
            + " and no request, so none is counted; set the request to the limit, as an API server does");
      }
    }
  }
}
