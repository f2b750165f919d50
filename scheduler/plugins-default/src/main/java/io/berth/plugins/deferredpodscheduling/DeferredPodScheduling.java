package io.berth.plugins.deferredpodscheduling;

import io.berth.framework.BindPlugin;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ResizeEvaluation;
import io.fabric8.kubernetes.api.model.NodePodPreemptionPolicy;
import io.fabric8.kubernetes.api.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Confines the attempt of a pod with a deferred resize to its own node, and writes the condition once the new
 * size fits there. A profile evaluates deferred resizes only if this plugin is enabled at Filter and Bind.
 *
 * <p>Source: pkg/scheduler/framework/plugins/deferredpodscheduling/deferred_pod_scheduling.go, v1.38.0-rc.0.
 */
public final class DeferredPodScheduling
    implements
      PreFilterPlugin,
      FilterPlugin,
      BindPlugin,
      EnqueueExtensions,
      RelevancePlugin,
      BuiltInPlugin {
  /** The plugin's name. */
  public static final String NAME = "DeferredPodScheduling";

  private static final Status OTHER_NODE = Status.unresolvable("pod assigned to different node").withPlugin(NAME);
  private static final Status PREEMPTION_DISABLED = Status.unresolvable("node had resize preemption disabled").withPlugin(NAME);

  private final Handle handle;

  /** Creates the plugin of one profile. */
  public DeferredPodScheduling(Handle handle) {
    this.handle = handle;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean isRelevantForPodResize() {
    return true;
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    return pod.resizeDeferred() ? PreFilterDecision.only(Set.of(pod.nodeName())) : PreFilterDecision.SKIP;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    if (!pod.resizeDeferred()) {
      return Status.SUCCESS;
    }
    if (!pod.nodeName().equals(node.name())) {
      return OTHER_NODE;
    }
    return disablesPreemption(node) ? PREEMPTION_DISABLED : Status.SUCCESS;
  }

  /** Writes the condition for the generation that was evaluated, so that a newer spec is evaluated again. */
  @Override
  public CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName) {
    if (!pod.resizeDeferred()) {
      return CompletableFuture.completedStage(Status.SKIP);
    }
    var patch = new PodStatusPatch(List.of(ResizeEvaluation.completed(pod, handle.timers().now())), null);
    return handle.writes().patchPodStatus(ObjectRef.of(ResourceKind.PODS, pod.pod()), patch)
        .thenApply(outcome -> outcome.isDone() || outcome instanceof WriteOutcome.NotFound
            ? Status.SUCCESS
            : Status.error(outcome.describe()));
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    if (!handle.featureGates().enabled(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING_SCHEDULER_PREEMPTION)) {
      return List.of();
    }
    return List.of(
        ClusterEventWithHint.of(EventResource.NODE, ActionType.UPDATE_NODE_PREEMPTION_POLICY, DeferredPodScheduling::afterNodeChange),
        ClusterEventWithHint.of(EventResource.NODE, ActionType.ADD, DeferredPodScheduling::afterNodeChange));
  }

  private static QueueingHint afterNodeChange(PodInfo pod, @Nullable NodeInfo before, @Nullable NodeInfo after) {
    if (after == null || !pod.resizeDeferred() || !pod.nodeName().equals(after.name()) || disablesPreemption(after)) {
      return QueueingHint.QUEUE_SKIP;
    }
    return before == null || disablesPreemption(before) ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  private static boolean disablesPreemption(NodeInfo node) {
    return Optional.ofNullable(node.node().getSpec())
        .map(NodeSpec::getPodPreemptionPolicy)
        .map(NodePodPreemptionPolicy::getDisableResizePreemption)
        .filter(owners -> !owners.isEmpty())
        .isPresent();
  }
}
