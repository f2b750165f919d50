package io.berth.queues.internal.accounting;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The arithmetic for a {@link Vacancy} of which new pods have taken only a part. */
final class PartialRoom {
  private PartialRoom() {}

  /** Returns the smaller amount of each resource that queues count. */
  static QueueAmounts min(QueueAmounts one, QueueAmounts other) {
    if (one.equals(other)) {
      return one;
    }
    Function<QueueResource, BigDecimal> least = resource -> one.get(resource).min(other.get(resource));
    return QueueAmounts.of(least.apply(QueueResource.CPU).longValue(), least.apply(QueueResource.MEMORY).longValue())
        .plusGpus(least.apply(QueueResource.GPU));
  }

  /** Returns a copy of the old pod that requests only the rest of its room. Its status must not show the former amounts either. */
  static PodInfo standInFor(Vacancy place, EffectiveRequests rule) {
    Map<String, Quantity> requests = new TreeMap<>();
    for (ResourceName name : place.pod().resources().onNode().names()) {
      requests.put(name.name(), new Quantity(restOf(name, place).toPlainString() + (name.isMilli() ? "m" : "")));
    }
    Container container = new ContainerBuilder().withName("rest").withNewResources().withRequests(requests).endResources().build();
    Pod copy = place.pod().pod().edit().editSpec().withContainers(container).withInitContainers(List.of()).withOverhead(Map.of())
        .withResources(null).endSpec().editOrNewStatus().withAllocatedResources(Map.of()).withResources(null)
        .withContainerStatuses(List.of()).withInitContainerStatuses(List.of()).withConditions(List.of()).withResize(null).endStatus()
        .build();
    return PodInfo.of(copy, rule).withNodeName(place.pod().nodeName());
  }

  /** Queues do not count the other resources by name, so those shrink in proportion. */
  private static BigDecimal restOf(ResourceName name, Vacancy place) {
    if (name.equals(ResourceName.CPU)) {
      return place.room().get(QueueResource.CPU);
    }
    if (name.equals(ResourceName.MEMORY)) {
      return place.room().get(QueueResource.MEMORY);
    }
    return new BigDecimal(place.pod().resources().onNode().getExact(name)).multiply(place.room().get(place.measure()))
        .divide(place.charge.get(place.measure()), 0, RoundingMode.CEILING);
  }
}
