package io.berth.scheduler.internal.events;

import io.berth.framework.FeatureGates;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.EventResource;
import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.RequestInputs;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Which events the update of a pod means.
 *
 * <p>Source: pkg/scheduler/framework/events.go (PodSchedulingPropertiesChange), v1.38.0-rc.0.
 */
public final class PodChanges {
  private static final PodStatus NO_STATUS = new PodStatus();

  private final PodResourcesOptions requests;

  /** Reads requests as the gates say. */
  public PodChanges(FeatureGates gates) {
    requests =
        PodResourcesOptions.SPEC
            .withUseStatusResources(gates.enabled(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING))
            .withInPlacePodLevelResourcesVerticalScaling(
                gates.enabled(FeatureGates.IN_PLACE_POD_LEVEL_RESOURCES_VERTICAL_SCALING))
            .withUseDraNodeAllocatableResourceClaimStatus(gates.enabled(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES));
  }

  /**
   * The events, at least one.
   *
   * @param target whether the hints are asked for this very pod
   */
  public List<ClusterEvent<PodInfo>> between(PodInfo oldPod, PodInfo newPod, boolean target) {
    EventResource<PodInfo> resource =
        target ? EventResource.TARGET_POD : newPod.nodeName().isEmpty() ? EventResource.UNSCHEDULED_POD : EventResource.ASSIGNED_POD;
    List<ClusterEvent<PodInfo>> events = new ArrayList<>(2);
    for (ActionType action : actions(oldPod, newPod)) {
      events.add(ClusterEvent.of(resource, action));
    }
    if (events.isEmpty()) {
      events.add(ClusterEvent.of(resource, ActionType.UPDATE));
    }
    return events;
  }

  private List<ActionType> actions(PodInfo oldPod, PodInfo newPod) {
    List<ActionType> actions = new ArrayList<>(2);
    if (!oldPod.labels().equals(newPod.labels())) {
      actions.add(ActionType.UPDATE_POD_LABEL);
    }
    if (requestsLess(oldPod.pod(), newPod.pod()) || takesMore(oldPod, newPod)) {
      actions.add(ActionType.UPDATE_POD_SCALE_DOWN);
    }
    if (newPod.schedulingGates().isEmpty() && !oldPod.schedulingGates().isEmpty()) {
      actions.add(ActionType.UPDATE_POD_SCHEDULING_GATES_ELIMINATED);
    }
    if (tolerations(oldPod.pod()) != tolerations(newPod.pod())) {
      actions.add(ActionType.UPDATE_POD_TOLERATION);
    }
    if (!sameClaims(oldPod.pod(), newPod.pod())) {
      actions.add(ActionType.UPDATE_POD_GENERATED_RESOURCE_CLAIM);
    }
    return actions;
  }

  private boolean requestsLess(Pod oldPod, Pod newPod) {
    return !RequestInputs.areEqual(oldPod, newPod)
        && exceeds(PodRequests.podRequests(oldPod, requests), PodRequests.podRequests(newPod, requests));
  }

  /** Compares by the scheduler's own rule, under which a pod can shrink while upstream's figures stay the same. */
  private static boolean takesMore(PodInfo more, PodInfo less) {
    return !more.resources().onNode().fits(less.resources().onNode(), Resources.EMPTY);
  }

  /** Whether some resource is in the first list only, or more of it is. */
  private static boolean exceeds(Map<String, ExactQuantity> more, Map<String, ExactQuantity> less) {
    for (Map.Entry<String, ExactQuantity> entry : more.entrySet()) {
      ExactQuantity other = less.get(entry.getKey());
      if (other == null || entry.getValue().compareTo(other) > 0) {
        return true;
      }
    }
    return false;
  }

  private static int tolerations(Pod pod) {
    return pod.getSpec() == null || pod.getSpec().getTolerations() == null ? 0 : pod.getSpec().getTolerations().size();
  }

  private static boolean sameClaims(Pod oldPod, Pod newPod) {
    PodStatus before = status(oldPod);
    PodStatus after = status(newPod);
    return claims(before).equals(claims(after))
        && Objects.equals(before.getExtendedResourceClaimStatus(), after.getExtendedResourceClaimStatus());
  }

  private static PodStatus status(Pod pod) {
    return pod.getStatus() == null ? NO_STATUS : pod.getStatus();
  }

  private static List<?> claims(PodStatus status) {
    return status.getResourceClaimStatuses() == null ? List.of() : status.getResourceClaimStatuses();
  }
}
