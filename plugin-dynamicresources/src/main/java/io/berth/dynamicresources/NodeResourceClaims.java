package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.PendingAllocation;
import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.berth.services.internal.ports.SizeByNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the gate {@code DRANodeAllocatableResources} adds to the path of a claim. Pods whose device classes select no device with
 * resources of a node take the usual path.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go, v1.38.0-rc.0.
 */
final class NodeResourceClaims {
  private static final StateKey.Immutable<NodeResourceFilter> FILTER = StateKey.ofImmutable("NodeResourceFilter");

  private final Handle handle;
  private final DeviceManager manager;
  private final PodClaims podClaims;
  private final TrialClaims trial;
  private final ClaimFilter search;
  private final NodeResourceDevices published;
  private final DeviceClassResolver classes;
  private final boolean reservesSizes;
  private final boolean isEnabled;

  NodeResourceClaims(Handle handle, DeviceManager manager, PodClaims podClaims, TrialClaims trial, ClaimFilter search) {
    this.handle = handle;
    this.manager = manager;
    this.podClaims = podClaims;
    this.trial = trial;
    this.search = search;
    published = manager.nodeResourceDevices();
    classes = DeviceClassResolver.of(handle);
    isEnabled = handle.featureGates().enabled(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES);
    reservesSizes = handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION);
  }

  boolean isSizedByNode(PodInfo pod) {
    return isInUse() && isPendingWithSuchClaims(pod);
  }

  boolean isJobSizedByNode(PodInfo pod) {
    PodGroupState gang = isInUse() && pod.nodeName().isEmpty() ? handle.podGroups().of(pod) : null;
    return isSizedByNode(pod) || (gang != null && gang.pending().stream().anyMatch(this::isPendingWithSuchClaims));
  }

  private boolean isInUse() {
    return isEnabled && !published.isEmpty();
  }

  private boolean isPendingWithSuchClaims(PodInfo pod) {
    return Beans.isEmpty(pod.pod().getSpec().getNodeName())
        && mayTakeAny(pod, podClaims.of(pod.pod()) instanceof PodClaims.Lookup.Found found ? found.claims() : List.of());
  }

  private boolean mayTakeAny(PodInfo pod, List<ClaimInfo> claims) {
    Stream<DeviceClass> ofExtendedResources = pod.resources().incoming().names().stream().filter(ResourceName::isDraExtended)
        .flatMap(name -> Stream.ofNullable(classes.getDeviceClass(name)));
    return claims.stream().anyMatch(this::mayTakeAny) || ofExtendedResources.anyMatch(published::areSelectedBy);
  }

  private boolean mayTakeAny(ClaimInfo claim) {
    ClaimAllocation allocation = claim.allocation();
    if (allocation != null && allocation.devices().stream().anyMatch(device -> !published.resourcesOf(device).isEmpty())) {
      return true;
    }
    return Stream.ofNullable(claim.claim().getSpec()).flatMap(spec -> Stream.ofNullable(spec.getDevices()))
        .flatMap(devices -> Stream.ofNullable(devices.getRequests())).flatMap(List::stream).flatMap(NodeResourceClaims::classesOf)
        .flatMap(name -> Stream.ofNullable(manager.deviceClass(name))).anyMatch(published::areSelectedBy);
  }

  private static Stream<String> classesOf(DeviceRequest request) {
    return Stream.concat(Stream.ofNullable(request.getExactly()).map(ExactDeviceRequest::getDeviceClassName),
        request.getFirstAvailable().stream().map(DeviceSubRequest::getDeviceClassName)).filter(name -> !Beans.isEmpty(name));
  }

  void preFilter(CycleState cycle, ClaimsState state, PodInfo pod) {
    if (!isInUse() || !mayTakeAny(pod, state.demand().claims())) {
      return;
    }
    List<ClaimInfo> usedByOthers = IntStream.range(0, state.userClaims()).mapToObj(state::claim)
        .filter(claim -> claim.isAllocated() && hasOtherUser(claim, pod)).toList();
    cycle.write(FILTER, new NodeResourceFilter(pod, published, handle.effectiveRequests(), usedByOthers));
    cycle.write(SizeByNode.KEY, new SizeByNode((own, node) -> filter(own, own.read(ClaimsState.KEY), pod, node), reservesSizes));
  }

  private boolean hasOtherUser(ClaimInfo claim, PodInfo pod) {
    PendingAllocation inFlight = manager.claims().pending(claim.uid());
    return claim.reservedFor().stream().anyMatch(user -> !pod.uid().equals(user.getUid())) || trial.hasPlacedConsumer(claim)
        || (inFlight != null && inFlight.podUids().stream().anyMatch(uid -> !uid.equals(pod.uid())));
  }

  /** Returns whether the pod's size depends on its node, so that no result of Filter may be cached. */
  static boolean concern(CycleState cycle) {
    return cycle.find(FILTER) != null;
  }

  Status filter(CycleState cycle, ClaimsState state, PodInfo pod, NodeInfo node) {
    NodeResourceFilter check = cycle.find(FILTER);
    return check == null ? search.filter(cycle, state, pod, node)
        : check.filter(state, cycle.read(SizeByNode.KEY), node, () -> search.filter(cycle, state, pod, node));
  }

  /** Upstream registers only the first, so its pods wait up to five minutes for CPUs that have come free. */
  List<ClusterEventWithHint<?>> events() {
    return !isEnabled ? List.of() : List.of(
        ClusterEventWithHint.of(EventResource.TARGET_POD, ActionType.UPDATE_POD_SCALE_DOWN),
        ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE.or(ActionType.UPDATE_POD_SCALE_DOWN),
            (pod, before, after) -> queueIf(before != null && !before.uid().equals(pod.uid()) && isSizedByNode(pod))),
        ClusterEventWithHint.of(EventResource.NODE, ActionType.UPDATE_NODE_DECLARED_FEATURE,
            (pod, before, after) -> queueIf(!declaresFeature(before) && declaresFeature(after) && isSizedByNode(pod))));
  }

  private static boolean declaresFeature(@Nullable NodeInfo node) {
    return node != null && node.declaredFeatures().contains(NodeResourceFilter.DECLARED_FEATURE);
  }

  private static QueueingHint queueIf(boolean mayHelp) {
    return mayHelp ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  /** Returns whether a failed attempt has left entries in the pod's status. */
  boolean hasStaleEntries(PodInfo pod) {
    return isEnabled && Beans.isEmpty(pod.pod().getSpec().getNodeName()) && ExtraResources.areIn(pod.pod());
  }

  /** ResourceQuotas would charge stale entries while the pod waits. If the write fails, the next attempt repeats it. */
  void clearStaleEntries(PodInfo pod) {
    if (hasStaleEntries(pod) && !handle.planning().isInTrial()) {
      var _ = write(pod, List.of());
    }
  }

  /** Comes before the claims are written, because a ResourceQuota may refuse it, and the claims would then keep their devices. */
  CompletionStage<Status> preBind(CycleState cycle, PodInfo pod, String node) {
    SizeByNode sizes = cycle.find(SizeByNode.KEY);
    List<ExtraResources> entries = sizes == null ? List.of() : sizes.entriesOn(node);
    return entries.isEmpty() && !hasStaleEntries(pod) ? CompletableFuture.completedFuture(Status.SUCCESS) : write(pod, entries);
  }

  private CompletionStage<Status> write(PodInfo pod, List<ExtraResources> entries) {
    List<Map<String, Object>> json = entries.stream().map(ExtraResources::toJson).toList();
    return handle.writes().patchExtraNodeAllocatableResources(ObjectRef.of(ResourceKind.PODS, pod.pod()), json)
        .thenApplyAsync(outcome -> {
          if (outcome instanceof WriteOutcome.Done<Pod> done && ExtraResources.areIn(done.object()) != entries.isEmpty()) {
            return Status.SUCCESS;
          }
          String cause = outcome.isDone() ? "the cluster has ignored " + ExtraResources.FIELD : outcome.describe();
          return Status.error("updating pod " + pod.key() + " status: " + cause);
        }, handle.schedulingExecutor());
  }
}
