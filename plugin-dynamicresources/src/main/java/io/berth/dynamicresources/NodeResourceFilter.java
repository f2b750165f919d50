package io.berth.dynamicresources;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimReference;
import io.berth.framework.Code;
import io.berth.framework.Status;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.PodResources;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.Beans;
import io.berth.services.internal.ports.SizeByNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerExtendedResourceRequest;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Filter's check that a node has the CPUs and memory which a pod takes together with its devices. One instance serves one cycle, on several
 * nodes at once. As upstream, it judges only the first devices that the search finds.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/nodeallocatabledynamicresources.go, v1.38.0-rc.0.
 */
final class NodeResourceFilter {
  static final String DECLARED_FEATURE = "DRAExtraNodeAllocatableResources";

  private static final Status NOT_DECLARED = ClaimFilter.unresolvable("node does not declare the " + DECLARED_FEATURE
      + " feature (requires a kubelet with the DRANodeAllocatableResources feature gate enabled)");
  private static final String NOT_COUNTED =
      "the scheduler's EffectiveRequests do not count what claims take of a node; derive them from RequestRule.requests(gates)";

  private final PodInfo pod;
  private final NodeResourceDevices published;
  private final EffectiveRequests formula;
  private final List<ClaimInfo> usedByOthers;
  /** Most nodes give the pod the same size. */
  private final Map<List<ExtraResources>, Sized> byEntries = new ConcurrentHashMap<>();

  private record Sized(SizeByNode.Size size, Optional<String> problem) {}

  private record Claimed(ClaimInfo claim, DeviceRequestAllocationResult device, Set<String> containers) {}

  /**
   * Creates the check.
   *
   * @param usedByOthers the pod's allocated claims that another pod has too
   */
  NodeResourceFilter(PodInfo pod, NodeResourceDevices published, EffectiveRequests formula, List<ClaimInfo> usedByOthers) {
    this.pod = pod;
    this.published = published;
    this.formula = formula;
    this.usedByOthers = usedByOthers;
  }

  /** Runs the search for devices between the checks that come before and after it, and notes the pod's size. */
  Status filter(ClaimsState state, SizeByNode sizes, NodeInfo node, Supplier<Status> search) {
    Status status = whyNotShared(node).orElseGet(search);
    if (!status.isSuccess()) {
      return status;
    }
    NodeAllocation found = state.keepOn(node.name());
    List<Claimed> devices =
        devicesOf(state, Optional.ofNullable(found)).filter(each -> !published.resourcesOf(each.device).isEmpty()).toList();
    if (devices.isEmpty()) {
      sizes.put(node.name(), new SizeByNode.Size(pod, List.of()));
      return Status.SUCCESS;
    }
    return node.declaredFeatures().contains(DECLARED_FEATURE) ? fit(devices, sizes, node) : NOT_DECLARED;
  }

  /** CPUs that are mapped to a device cannot count for two pods. A device that only has an overhead can be shared. */
  private Optional<Status> whyNotShared(NodeInfo node) {
    return usedByOthers.stream().filter(claim -> {
      ClaimAllocation allocation = requireNonNull(claim.allocation());
      return allocation.isAvailableOn(node) && allocation.devices().stream()
          .flatMap(device -> published.resourcesOf(device).values().stream()).anyMatch(resource -> resource.getMapping() != null);
    }).findFirst().map(claim -> ClaimFilter.unresolvable(
        "node allocatable resource claim " + claim.name() + " has a mapped device and cannot be shared across pods"));
  }

  /** The results for the claims of other members come first, and the claim for extended resources has none on some nodes. */
  private Stream<Claimed> devicesOf(ClaimsState state, Optional<NodeAllocation> found) {
    Iterator<AllocationResult> results =
        found.map(each -> each.results().stream().skip(state.joined().size()).iterator()).orElse(Collections.emptyIterator());
    List<Claimed> devices = new ArrayList<>();
    for (int i = 0; i < state.size(); i++) {
      ClaimInfo claim = state.claim(i);
      ClaimAllocation allocation =
          claim.allocation() == null && results.hasNext() ? ClaimAllocation.of(results.next()) : claim.allocation();
      for (DeviceRequestAllocationResult device : allocation == null ? List.<DeviceRequestAllocationResult>of() : allocation.devices()) {
        devices.add(new Claimed(claim, device, i == state.specialIndex() ? mappedTo(device, found) : containersWith(claim, device)));
      }
    }
    return devices.stream();
  }

  private static Set<String> mappedTo(DeviceRequestAllocationResult device, Optional<NodeAllocation> found) {
    return found.map(NodeAllocation::special).stream().flatMap(special -> special.mappings().stream())
        .filter(mapping -> mapping.getRequestName().equals(device.getRequest())).map(ContainerExtendedResourceRequest::getContainerName)
        .collect(Collectors.toSet());
  }

  /** A container gets all devices of a claim, unless it names one request. */
  private Set<String> containersWith(ClaimInfo claim, DeviceRequestAllocationResult device) {
    Set<String> entries = ClaimReference.of(pod.pod()).stream().filter(reference -> claim.name().equals(reference.name()))
        .map(ClaimReference::entry).collect(Collectors.toSet());
    String request = requireNonNullElse(device.getRequest(), "").split("/", 2)[0];
    return ClaimedAmounts.containers(pod.pod().getSpec()).filter(container -> Stream.ofNullable(container.getResources())
        .flatMap(resources -> resources.getClaims().stream())
        .anyMatch(use -> entries.contains(use.getName()) && (Beans.isEmpty(use.getRequest()) || request.equals(use.getRequest()))))
        .map(Container::getName).collect(Collectors.toSet());
  }

  private Status fit(List<Claimed> devices, SizeByNode sizes, NodeInfo node) {
    var amounts = new ClaimedAmounts(pod.pod().getSpec());
    for (Claimed each : devices) {
      Map<String, NodeAllocatableResource> resources = published.resourcesOf(each.device);
      try {
        amounts.add(each.device, resources, each.containers);
      } catch (IllegalArgumentException e) {
        return Status.error("claim " + each.claim.key() + ", device " + each.device.getDevice() + ": " + e.getMessage())
            .withPlugin(PluginName.DYNAMIC_RESOURCES);
      }
    }
    Sized sized = byEntries.computeIfAbsent(amounts.entries(), this::sizedBy);
    sizes.put(node.name(), sized.size);
    return sized.problem.map(ClaimFilter::unresolvable).orElseGet(() -> shortageOn(node, sized.size.pod().resources().incoming()));
  }

  private Sized sizedBy(List<ExtraResources> entries) {
    Pod with = boundWith(entries);
    Pod without = boundWith(List.of());
    PodResources resources = formula.of(with);
    boolean isIgnored =
        resources.equals(formula.of(without)) && !ExtraResources.COUNTING.of(with).equals(ExtraResources.COUNTING.of(without));
    return new Sized(new SizeByNode.Size(PodInfo.of(pod.pod(), _ -> resources), entries),
        isIgnored ? Optional.of(NOT_COUNTED) : PodLevelCover.problemOf(with, entries));
  }

  /** The formula counts the entries only for a pod that names a node. */
  private Pod boundWith(List<ExtraResources> entries) {
    Pod bound = Beans.shallow(pod.pod());
    bound.setSpec(Beans.shallow(bound.getSpec()));
    bound.getSpec().setNodeName("any");
    bound.setStatus(new PodStatus());
    ExtraResources.setIn(bound.getStatus(), entries.stream().map(ExtraResources::toJson).toList());
    return bound;
  }

  /** NodeResourcesFit answers for the other resources. */
  private static Status shortageOn(NodeInfo node, Resources wanted) {
    List<ResourceName> lacking = wanted.names().stream().filter(name -> !name.isScalar() || name.isHugePage())
        .filter(name -> !wanted.fits(name, node.allocatable(), node.requested())).toList();
    if (lacking.isEmpty()) {
      return Status.SUCCESS;
    }
    boolean fitsEmptyNode = lacking.stream().allMatch(name -> wanted.fits(name, node.allocatable(), Resources.EMPTY));
    return new Status(fitsEmptyNode ? Code.UNSCHEDULABLE : Code.UNSCHEDULABLE_AND_UNRESOLVABLE,
        lacking.stream().map(name -> "Insufficient " + name).toList(), PluginName.DYNAMIC_RESOURCES, null);
  }
}
