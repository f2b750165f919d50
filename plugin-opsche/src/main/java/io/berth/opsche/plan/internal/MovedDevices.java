package io.berth.opsche.plan.internal;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.objects.internal.gpus.ChosenDevices;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.ClaimsOfPods;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.room.HeldRoom;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a moved pod gets the devices back that it has. A request for "all" devices gets those of its node, and one with alternatives
 * the first that fits. So a pod with eight devices could return with one.
 */
public final class MovedDevices {
  private final HeldRoom held;
  private final ClaimsOfPods claims;
  private final boolean allowsSmallerAlternatives;
  private final Map<String, List<AllocationResult>> before = new HashMap<>();

  /**
   * Reads the devices of pods that may move. No trial may have removed them yet.
   *
   * @param allowsSmallerAlternatives true for a plan that empties nodes, whose user reads that cost before any pod moves
   */
  public MovedDevices(Handle handle, HeldRoom held, Stream<SnapshotPod> pods, boolean allowsSmallerAlternatives) {
    this.held = held;
    this.claims = ClaimsOfPods.of(handle);
    this.allowsSmallerAlternatives = allowsSmallerAlternatives;
    pods.map(SnapshotPod::info).filter(this::hasChoice).forEach(pod -> before.put(pod.uid(), held.devicesOf(pod)));
  }

  private boolean hasChoice(PodInfo pod) {
    return claimsOf(pod).flatMap(MovedDevices::requestsOf)
        .anyMatch(request -> request.getExactly() == null || "All".equals(request.getExactly().getAllocationMode()));
  }

  private Stream<ResourceClaim> claimsOf(PodInfo pod) {
    return pod.pod().getSpec().getResourceClaims().stream().flatMap(entry -> claims.find(pod, entry).stream());
  }

  private static Stream<DeviceRequest> requestsOf(ResourceClaim claim) {
    return Stream.ofNullable(claim.getSpec()).flatMap(spec -> Stream.ofNullable(spec.getDevices()))
        .flatMap(all -> all.getRequests().stream());
  }

  /** Returns the verdict on the pod's replacement for each node. A node on which it would lose devices refuses it. */
  public Map<String, Status> fits(SnapshotPod pod, Collection<String> nodes, Trial trial) {
    Map<String, Status> statuses = new LinkedHashMap<>(trial.fits(pod.replacement(), nodes));
    if (before.containsKey(pod.uid())) {
      statuses.replaceAll((node, status) -> status.isSuccess() ? tryOut(pod, node, trial) : status);
    }
    return statuses;
  }

  /** Returns the first of the nodes that accepts the pod's replacement. */
  public Optional<String> firstHost(SnapshotPod pod, Collection<String> nodes, Trial trial) {
    return trial.fits(pod.replacement(), nodes).entrySet().stream().filter(each -> each.getValue().isSuccess()).map(Map.Entry::getKey)
        .filter(node -> !before.containsKey(pod.uid()) || tryOut(pod, node, trial).isSuccess()).findFirst();
  }

  private Status tryOut(SnapshotPod pod, String node, Trial trial) {
    Status status = place(pod, node, trial);
    if (status.isSuccess()) {
      trial.remove(pod.replacement().withNodeName(node));
    }
    return status;
  }

  /** Places the pod's replacement in the trial, unless it would lose devices there. */
  public Status place(SnapshotPod pod, String node, Trial trial) {
    Status status = trial.place(pod.replacement(), node);
    if (!status.isSuccess() || !before.containsKey(pod.uid())) {
      return status;
    }
    PodInfo placed = pod.replacement().withNodeName(node);
    Status loss = compare(pod.info(), held.devicesOf(placed));
    if (!loss.isSuccess()) {
      trial.remove(placed);
    }
    return loss;
  }

  private Status compare(PodInfo old, List<AllocationResult> after) {
    List<ResourceClaim> own = claimsOf(old).distinct().toList();
    List<AllocationResult> earlier = before.getOrDefault(old.uid(), List.of());
    for (int i = 0; i < Math.min(own.size(), Math.min(earlier.size(), after.size())); i++) {
      for (DeviceRequest request : requestsOf(own.get(i)).toList()) {
        ChosenDevices had = ChosenDevices.of(request, earlier.get(i));
        ChosenDevices gets = ChosenDevices.of(request, after.get(i));
        if (gets.areFewerThan(had)) {
          return rejection(Status.unresolvable("it would get " + gets + " instead of " + had));
        }
        if (gets.areLaterThan(had) && gets.count() < had.count() && !allowsSmallerAlternatives) { // other victims might leave it its size
          return rejection(Status.unschedulable("it would get " + gets + " instead of " + had));
        }
      }
    }
    return Status.SUCCESS;
  }

  private static Status rejection(Status status) {
    return status.withPlugin(SnapshotReader.PLUGIN);
  }
}
