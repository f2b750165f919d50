package io.berth.dynamicresources;

import static java.util.Objects.requireNonNullElse;

import io.berth.dynamicresources.internal.allocator.PackingAccess;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimReference;
import io.berth.dynamicresources.internal.slices.Device;
import io.berth.dynamicresources.internal.slices.SliceAccess;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule for a node that offers its GPUs {@linkplain DoublyOfferedGpus twice}: while pods there use one offer, no pod may use the other.
 * The scheduler cannot see which GPUs a device plugin has handed out, so no finer rule is safe. Neither offer is preferred, because a site
 * may use only one of them.
 *
 * <p>The rule applies in profiles with queues, backfill, plans or packing. Any other profile uses both offers, as kube-scheduler does.
 */
final class OneGpuOffer {
  private static final Status PLUGIN_IN_USE = Status.unschedulable("node(s) offered GPUs twice, and had pods that use the device plugin");
  private static final Status DRIVER_IN_USE = Status.unschedulable("node(s) offered GPUs twice, and had pods that use the DRA driver");

  private final DeviceManager manager;
  private final DoublyOfferedGpus offers;
  private final Supplier<SchedulingRules> rules;
  private final PackingLink packing;
  private final String profile;

  OneGpuOffer(Handle handle, Supplier<SchedulingRules> rules, DeviceManager manager) {
    this.manager = manager;
    offers = manager.doublyOffered();
    this.rules = rules;
    profile = handle.profileName();
    packing = manager.linkOf(profile);
  }

  private boolean isOn() {
    return rules.get().has(ProfileRule.USES_ONE_GPU_OFFER, profile) || packing.isPacking();
  }

  /** Returns the GPU resources that the pod requests, or none if the rule can reject no node. Claims are not looked at. */
  List<ResourceName> resourcesAtStake(PodInfo pod) {
    return offers.exist() && isOn() ? gpuResources(pod).toList() : List.of();
  }

  /** Returns the events after which a rejected pod may pass. */
  List<ClusterEventWithHint<?>> events() {
    return !isOn() ? List.of()
        : List.of(ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, (pod, gone, none) -> afterPod(gone)));
  }

  /** A pod without a node has lost its nomination. */
  private QueueingHint afterPod(@Nullable PodInfo gone) {
    boolean mayHelp = (gone == null || gone.nodeName().isEmpty()) ? offers.exist() : !offers.driversOn(gone.nodeName()).isEmpty();
    return mayHelp ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  Status filter(PodInfo pod, NodeInfo node) {
    if (!offers.exist() || !isOn()) {
      return Status.SUCCESS;
    }
    for (String driver : offers.driversOn(node.name())) {
      if (usesPlugin(pod, node, driver) && others(pod, node).anyMatch(other -> usesDriver(other, node, driver))) {
        return DRIVER_IN_USE;
      }
      if (usesDriver(pod, node, driver) && others(pod, node).anyMatch(other -> usesPlugin(other, node, driver))) {
        return PLUGIN_IN_USE;
      }
    }
    return Status.SUCCESS;
  }

  private static Stream<PodInfo> others(PodInfo pod, NodeInfo node) {
    return node.pods().stream().filter(other -> !other.uid().equals(pod.uid()));
  }

  private static Stream<ResourceName> gpuResources(PodInfo pod) {
    return pod.resources().onNode().names().stream()
        .filter(name -> GpuNames.USUAL.isResource(name) && pod.resources().onNode().get(name) > 0);
  }

  private static boolean usesPlugin(PodInfo pod, NodeInfo node, String driver) {
    return gpuResources(pod).anyMatch(name -> GpuNames.USUAL.areOfOneVendor(name, driver) && isFromPlugin(name, pod, node));
  }

  /** A running pod may have got the resource through DRA before the device plugin started, or from a plugin that has stopped. */
  private static boolean isFromPlugin(ResourceName name, PodInfo pod, NodeInfo node) {
    PodStatus status = pod.pod().getStatus();
    PodExtendedResourceClaimStatus claim = status == null || pod.nodeName().isEmpty() ? null : status.getExtendedResourceClaimStatus();
    boolean isBound = !requireNonNullElse(pod.pod().getSpec().getNodeName(), "").isEmpty() && !pod.nodeName().isEmpty();
    return (node.allocatable().get(name) > 0 || (isBound && name.isExtended()))
        && (claim == null || claim.getRequestMappings().stream().noneMatch(mapping -> name.name().equals(mapping.getResourceName())));
  }

  private boolean usesDriver(PodInfo pod, NodeInfo node, String driver) {
    return gpuResources(pod)
        .anyMatch(name -> (!name.isExtended() || GpuNames.USUAL.areOfOneVendor(name, driver)) && !isFromPlugin(name, pod, node))
        || claimsOf(pod).anyMatch(claim -> mayHaveGpus(claim, node, driver));
  }

  private Stream<ClaimInfo> claimsOf(PodInfo pod) {
    return ClaimReference.of(pod.pod()).stream().flatMap(reference -> Stream.ofNullable(reference.name()))
        .flatMap(name -> Stream.ofNullable(manager.claims().get(pod.namespace(), name)));
  }

  /** Administrative access takes no device. A claim that is not allocated yet counts if any of its alternatives matches a GPU. */
  private boolean mayHaveGpus(ClaimInfo claim, NodeInfo node, String driver) {
    ClaimAllocation allocation = claim.allocation();
    if (allocation != null) {
      return allocation.devices().stream()
          .anyMatch(device -> driver.equals(device.getDriver()) && !Boolean.TRUE.equals(device.getAdminAccess()) && mayBeGpu(device, node));
    }
    return PackingAccess.requestsOf(manager.allocator(), claim.toAllocate(manager.allocator())).stream().flatMap(List::stream)
        .anyMatch(alternative -> devicesOf(node, driver).filter(Device::isGpu)
            .anyMatch(device -> alternative.filter().amountsOn(device) != null));
  }

  /** A device that is no longer published counts as a GPU. */
  private boolean mayBeGpu(DeviceRequestAllocationResult held, NodeInfo node) {
    return devicesOf(node, held.getDriver())
        .filter(device -> device.name().equals(held.getDevice()) && device.id().poolId().pool().equals(held.getPool()))
        .allMatch(Device::isGpu);
  }

  private Stream<Device> devicesOf(NodeInfo node, String driver) {
    return SliceAccess.get().poolsFor(manager.pools(), node.name(), node.labels()).pools().stream()
        .filter(pool -> pool.id().driver().equals(driver))
        .flatMap(pool -> IntStream.range(0, pool.size()).mapToObj(pool::device));
  }
}
