package io.berth.objects.internal.defaults;

import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests and limits of a pod or of one of its containers, sorted by resource. */
public record PodAmounts(Map<String, ExactQuantity> requests, Map<String, ExactQuantity> limits) {
  public static PodAmounts of(Pod pod, PodResourcesOptions options) {
    return new PodAmounts(PodRequests.podRequests(pod, options), PodRequests.podLimits(pod, options));
  }

  public static PodAmounts of(@Nullable ResourceRequirements given) {
    return given == null ? new PodAmounts(Map.of(), Map.of()) : new PodAmounts(exact(given.getRequests()), exact(given.getLimits()));
  }

  /** Returns the containers, then the init containers. */
  public static Stream<Container> containers(PodSpec spec) {
    return Stream.concat(spec.getContainers().stream(), spec.getInitContainers().stream());
  }

  public static SortedMap<String, ExactQuantity> exact(@Nullable Map<String, Quantity> amounts) {
    var exact = new TreeMap<String, ExactQuantity>();
    if (amounts != null) {
      amounts.forEach((name, amount) -> exact.put(name, ExactQuantity.of(amount)));
    }
    return exact;
  }
}
