package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.gpus.ChosenDevices;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PlanCost;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The devices that the claims of running pods have at one time. A replacement may get a later alternative, or fewer of "all" devices. */
final class ChosenAlternatives {
  private final ControlPlane plane;
  private final Map<Replica, List<Choice>> before = new LinkedHashMap<>();

  /** The devices of a request. The claim is given by its name in the pod. */
  private record Choice(String pod, String claim, String request, ChosenDevices devices) {
    boolean isWorseThan(Choice other) {
      return claim.equals(other.claim) && request.equals(other.request)
          && (devices.areLaterThan(other.devices) || devices.areFewerThan(other.devices));
    }
  }

  ChosenAlternatives(ControlPlane plane) {
    this.plane = plane;
    plane.history().all().forEach(replica -> before.put(replica, choicesOf(replica)));
  }

  /** Returns a cost for each request that has less by now. */
  List<PlanCost> lost() {
    List<PlanCost> costs = new ArrayList<>();
    before.forEach((replica, choices) -> {
      for (Choice old : choices) {
        choicesOf(replica).stream().filter(now -> now.isWorseThan(old))
            .map(now -> "its replacement on " + PodStates.node(replica.pod()) + " gets " + now.devices + " instead of " + old.devices
                + " for claim " + old.claim)
            .forEach(text -> costs.add(new PlanCost(PlanCost.Kind.LOST_PREFERENCE, old.pod, text)));
      }
    });
    return costs;
  }

  private List<Choice> choicesOf(Replica replica) {
    Pod pod = replica.pod();
    List<Choice> choices = new ArrayList<>();
    for (PodResourceClaim entry : replica.isGone() ? List.<PodResourceClaim>of() : pod.getSpec().getResourceClaims()) {
      claimOf(pod, entry).ifPresent(claim -> addChoices(pod, entry, claim, choices));
    }
    return choices;
  }

  private Optional<ResourceClaim> claimOf(Pod pod, PodResourceClaim entry) {
    Stream<String> generated = Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getResourceClaimStatuses().stream())
        .filter(status -> entry.getName().equals(status.getName())).flatMap(status -> Stream.ofNullable(status.getResourceClaimName()));
    return Optional.ofNullable(entry.getResourceClaimName()).or(generated::findFirst)
        .map(name -> plane.cluster().get(ResourceKind.RESOURCE_CLAIMS, pod.getMetadata().getNamespace(), name));
  }

  private static void addChoices(Pod pod, PodResourceClaim entry, ResourceClaim claim, List<Choice> choices) {
    AllocationResult allocation = claim.getStatus() == null ? null : claim.getStatus().getAllocation();
    if (allocation == null || allocation.getDevices() == null || claim.getSpec() == null || claim.getSpec().getDevices() == null) {
      return;
    }
    for (DeviceRequest request : claim.getSpec().getDevices().getRequests()) {
      choices.add(new Choice(Workloads.key(pod), entry.getName(), request.getName(), ChosenDevices.of(request, allocation)));
    }
  }
}
