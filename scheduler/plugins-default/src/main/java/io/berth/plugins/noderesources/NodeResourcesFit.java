package io.berth.plugins.noderesources;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.DefaultScore;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.SizeByNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns down nodes that lack room for what the pod requests, and ranks the others by how much is in use.
 *
 * <p>A request that exceeds what the whole node has makes the rejection unresolvable: no preemption can help. An extended resource
 * for which a device class stands is not looked at on nodes that have none of it: the plugin for devices answers for it there.
 *
 * <p>Source: pkg/scheduler/framework/plugins/noderesources/fit.go, v1.38.0-rc.0.
 */
public final class NodeResourcesFit
    implements
      PreFilterPlugin,
      FilterPlugin,
      PreScorePlugin,
      DefaultScore,
      PlacementScorePlugin,
      EnqueueExtensions,
      RelevancePlugin,
      FailureSigner,
      RejectionSource,
      BuiltInPlugin {
  /** The plugin's name. */
  public static final String NAME = "NodeResourcesFit";

  private static final StateKey<FitRequest> PRE_FILTER = StateKey.of("PreFilter" + NAME);
  private static final StateKey<ResizeFit> RESIZE = StateKey.of("Resize" + NAME);
  private static final StateKey<ReplacementFit> REPLACEMENT = StateKey.of("Replacement" + NAME);
  private static final StateKey<ScoredRequest> PRE_SCORE = StateKey.of("PreScore" + NAME);

  private final FitRequests requests;
  private final AllocationScorer scorer;
  private final FitHints hints;
  private final Supplier<QueueRules> queueRules;
  private final EffectiveRequests effectiveRequests;
  private final EffectiveRequests ofKubelet;
  private final boolean defaultStrategy;
  private final boolean inPlaceVerticalScaling;
  private final boolean extendedResourcesByDevices;

  /** Made by the profile's factory. */
  public NodeResourcesFit(Handle handle, NodeResourcesFitArgs args) {
    DeviceClassResolver classes = DeviceClassResolver.of(handle);
    requests = new FitRequests(args.ignoredResources(), args.ignoredResourceGroups(), classes);
    if (!args.ignoredResources().isEmpty() || !args.ignoredResourceGroups().isEmpty()) {
      SchedulerServices.of(handle).rejectionKinds.noteIgnoredResources(handle.profileName());
    }
    scorer = AllocationScorer.of(args.scoringStrategy(), classes);
    defaultStrategy = args.scoringStrategy().equals(ScoringStrategy.DEFAULT);
    hints = new FitHints(classes);
    queueRules = SchedulerServices.of(handle).queueRules;
    effectiveRequests = handle.effectiveRequests();
    ofKubelet = handle.featureGates().enabled(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES) ? ExtraResources.COUNTING
        : EffectiveRequests.upstream();
    extendedResourcesByDevices = classes != DeviceClassResolver.NONE;
    inPlaceVerticalScaling = handle.featureGates().enabled(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.RESOURCES;
  }

  @Override
  public boolean holdsWithAnyPods(Status rejection) {
    return rejection.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
  }

  @Override
  public List<String> missingIn(Status rejection) {
    return InsufficientStatuses.resourcesIn(rejection);
  }

  @Override
  public Set<ResourceKind<?>> reads() {
    return extendedResourcesByDevices ? Set.of(ResourceKind.DEVICE_CLASSES) : Set.of();
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return reads();
  }

  @Override
  public boolean isRelevantForPodResize() {
    return true;
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    state.write(PRE_FILTER, requests.of(pod.resources().incoming()));
    if (pod.resizeDeferred()) {
      state.write(RESIZE, new ResizeFit(state.read(PRE_FILTER), pod, snapshot.node(pod.nodeName()), effectiveRequests, ofKubelet));
    }
    Set<String> besideResizes = queueRules.get().nodesHeldBesideResizes(pod);
    if (!besideResizes.isEmpty()) {
      state.write(REPLACEMENT, new ReplacementFit(state.read(PRE_FILTER), besideResizes, effectiveRequests));
    }
    return PreFilterDecision.ALL_NODES;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    if (pod.resizeDeferred() && node.pod(pod.uid()) != null) {
      return state.read(RESIZE).check(pod, node);
    }
    ReplacementFit ofReplica = state.find(REPLACEMENT);
    return ofReplica == null ? state.read(PRE_FILTER).check(node) : ofReplica.check(node);
  }

  @Override
  public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    return pod.resizeDeferred() || state.find(REPLACEMENT) != null ? null : state.read(PRE_FILTER).signature();
  }

  @Override
  public boolean isFilterPure() {
    return true;
  }

  @Override
  public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    if (state.find(SizeByNode.KEY) == null) {
      state.write(PRE_SCORE, scorer.request(state, pod));
    }
    return Status.SUCCESS;
  }

  @Override
  public boolean scoresByDefault(PodInfo pod) {
    return defaultStrategy;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    ScoredRequest request = state.find(PRE_SCORE);
    return scorer.score(request != null ? request : scorer.request(state, SizeByNode.placed(state, pod, node.name())), node);
  }

  @Override
  public @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
    ScoredRequest request = state.find(PRE_SCORE);
    return request == null ? null : request.signature();
  }

  /** Prefers the fullest placement, whatever the strategy for nodes is. */
  @Override
  public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
    return scorer.mostAllocated(placed, placement.nodes().stream().flatMap(name -> Stream.ofNullable(snapshot.node(name))).toList());
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>();
    events.add(
        ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, FitHints::afterPodDeleted));
    events.add(
        ClusterEventWithHint.of(
            EventResource.NODE, ActionType.ADD.or(ActionType.UPDATE_NODE_ALLOCATABLE), hints::afterNodeChange));
    if (inPlaceVerticalScaling) {
      events.add(
          ClusterEventWithHint.of(
              EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_SCALE_DOWN, FitHints::afterPodScaledDown));
      events.add(
          ClusterEventWithHint.of(
              EventResource.TARGET_POD, ActionType.UPDATE_POD_SCALE_DOWN, FitHints::afterOwnScaleDown));
    }
    if (extendedResourcesByDevices) {
      events.add(
          ClusterEventWithHint.of(
              ResourceKind.DEVICE_CLASSES.events(), ActionType.ADD.or(ActionType.UPDATE), FitHints::afterDeviceClass));
    }
    return events;
  }
}
