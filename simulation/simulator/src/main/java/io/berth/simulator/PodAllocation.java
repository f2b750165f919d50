package io.berth.simulator;

import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.Beans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The CPU and memory of the containers of a pod, by their names: requests and limits, as allocated or as actuated. Init containers
 * are included, and so are the resources that are set for the pod as a whole. Immutable.
 *
 * <p>Source: pkg/kubelet/allocation/allocation_manager.go (UpdatePodFromAllocation), v1.38.0-rc.0.
 */
final class PodAllocation {
  private static final List<String> RESIZABLE = List.of("cpu", "memory");

  /** The key of {@code spec.resources}, which is no valid name of a container. */
  private static final String WHOLE_POD = "/";

  private final Map<String, ResourceRequirements> containers;

  private PodAllocation(Map<String, ResourceRequirements> containers) {
    this.containers = containers;
  }

  /** What the pod asks for. */
  static PodAllocation wanted(Pod pod) {
    Map<String, ResourceRequirements> all = new LinkedHashMap<>();
    for (Container container : pod.getSpec().getContainers()) {
      all.put(container.getName(), resources(container));
    }
    for (Container container : pod.getSpec().getInitContainers()) {
      all.put(container.getName(), resources(container));
    }
    if (PodRequests.isPodLevelResourcesSet(pod)) {
      all.put(WHOLE_POD, pod.getSpec().getResources());
    }
    return new PodAllocation(all);
  }

  /** What the pod's status says of its allocation, as far as it says anything; the rest as the pod asks for. */
  static PodAllocation allocated(Pod pod) {
    PodAllocation all = wanted(pod);
    all.containers.replaceAll((name, wanted) -> {
      ContainerStatus status = reported(pod, name);
      if (status == null || (status.getAllocatedResources().isEmpty() && status.getResources() == null)) {
        return wanted;
      }
      Map<String, Quantity> requests = status.getAllocatedResources();
      ResourceRequirements actual = status.getResources();
      boolean asWanted = sameAmounts(wanted.getRequests(), requests);
      return of(requests, asWanted || actual == null ? wanted.getLimits() : actual.getLimits());
    });
    return all;
  }

  /** What the pod's status says that its containers have; {@code otherwise} where it says nothing. */
  static PodAllocation actual(Pod pod, PodAllocation otherwise) {
    Map<String, ResourceRequirements> all = new LinkedHashMap<>(otherwise.containers);
    all.replaceAll((name, other) -> {
      ContainerStatus status = reported(pod, name);
      return status == null || status.getResources() == null ? other : status.getResources();
    });
    return all.equals(otherwise.containers) ? otherwise : new PodAllocation(all);
  }

  /** Returns the figures in the status for one key. Those of the whole pod are cut down to what {@code spec.resources} sets. */
  private static @Nullable ContainerStatus reported(Pod pod, String name) {
    if (!WHOLE_POD.equals(name)) {
      return status(pod, name);
    }
    ResourceRequirements spec = pod.getSpec().getResources();
    if (spec == null || pod.getStatus() == null || pod.getStatus().getResources() == null) {
      return null;
    }
    ResourceRequirements actual = pod.getStatus().getResources();
    var figures = new ContainerStatus();
    figures.setAllocatedResources(withoutOverhead(pod, pod.getStatus().getAllocatedResources(), spec.getRequests().keySet()));
    figures.setResources(of(
        withoutOverhead(pod, actual.getRequests(), spec.getRequests().keySet()),
        withoutOverhead(pod, actual.getLimits(), spec.getLimits().keySet())));
    return figures;
  }

  private static Map<String, Quantity> withoutOverhead(Pod pod, Map<String, Quantity> amounts, Set<String> names) {
    Map<String, Quantity> result = new LinkedHashMap<>(amounts);
    result.keySet().retainAll(names);
    pod.getSpec().getOverhead().forEach((name, overhead) -> result.computeIfPresent(
        name, (unused, amount) -> new Quantity(ExactQuantity.of(amount).minus(ExactQuantity.of(overhead)).toString())));
    return result;
  }

  @Nullable ResourceRequirements of(String container) {
    return containers.get(container);
  }

  /** Whether both have the same amounts of CPU and memory. */
  boolean sameAs(PodAllocation other) {
    if (!containers.keySet().equals(other.containers.keySet())) {
      return false;
    }
    for (Map.Entry<String, ResourceRequirements> entry : containers.entrySet()) {
      ResourceRequirements theirs = other.containers.get(entry.getKey());
      if (!sameAmounts(entry.getValue().getRequests(), theirs.getRequests())
          || !sameAmounts(entry.getValue().getLimits(), theirs.getLimits())) {
        return false;
      }
    }
    return true;
  }

  /** The pod as it would be if it asked for this. */
  Pod applyTo(Pod pod) {
    if (sameAs(wanted(pod))) {
      return pod;
    }
    PodSpec spec = Beans.shallow(pod.getSpec());
    spec.setContainers(spec.getContainers().stream().map(this::applyTo).toList());
    spec.setInitContainers(spec.getInitContainers().stream().map(this::applyTo).toList());
    ResourceRequirements whole = containers.get(WHOLE_POD);
    spec.setResources(whole == null || spec.getResources() == null ? whole : merged(spec.getResources(), whole));
    Pod result = Beans.shallow(pod);
    result.setSpec(spec);
    return result;
  }

  private Container applyTo(Container container) {
    Container copy = Beans.shallow(container);
    ResourceRequirements mine = containers.get(container.getName());
    if (mine != null) {
      copy.setResources(merged(resources(container), mine));
    }
    return copy;
  }

  /** Returns the status of a regular or an init container. */
  static @Nullable ContainerStatus status(Pod pod, String container) {
    if (pod.getStatus() != null) {
      for (List<ContainerStatus> statuses : List.of(pod.getStatus().getContainerStatuses(), pod.getStatus().getInitContainerStatuses())) {
        for (ContainerStatus status : statuses) {
          if (Objects.equals(container, status.getName())) {
            return status;
          }
        }
      }
    }
    return null;
  }

  private static ResourceRequirements merged(ResourceRequirements others, ResourceRequirements mine) {
    return of(merged(others.getRequests(), mine.getRequests()), merged(others.getLimits(), mine.getLimits()));
  }

  private static Map<String, Quantity> merged(Map<String, Quantity> others, Map<String, Quantity> mine) {
    Map<String, Quantity> result = new LinkedHashMap<>(others);
    for (String name : RESIZABLE) {
      Quantity amount = mine.get(name);
      if (amount == null) {
        result.remove(name);
      } else {
        result.put(name, amount);
      }
    }
    return result;
  }

  private static ResourceRequirements resources(Container container) {
    return container.getResources() == null ? new ResourceRequirements() : container.getResources();
  }

  private static ResourceRequirements of(Map<String, Quantity> requests, Map<String, Quantity> limits) {
    ResourceRequirements result = new ResourceRequirements();
    result.setRequests(requests);
    result.setLimits(limits);
    return result;
  }

  private static boolean sameAmounts(Map<String, Quantity> one, Map<String, Quantity> other) {
    return RESIZABLE.stream().allMatch(name -> sameAmount(one.get(name), other.get(name)));
  }

  private static boolean sameAmount(@Nullable Quantity one, @Nullable Quantity other) {
    if (one == null || other == null) {
      return one == other;
    }
    boolean sameText = Objects.equals(one.getAmount(), other.getAmount()) && Objects.equals(one.getFormat(), other.getFormat());
    return sameText || one.getNumericalAmount().compareTo(other.getNumericalAmount()) == 0;
  }
}
