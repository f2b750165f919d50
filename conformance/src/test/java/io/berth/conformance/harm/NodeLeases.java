package io.berth.conformance.harm;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A user's plugin for a resource that outlasts its pod: each node has one lease, which is released some time after its holder has ended. */
final class NodeLeases
    implements
      PreFilterPlugin,
      PreFilterExtensions,
      FilterPlugin,
      ReservePlugin,
      VictimExtensions,
      TrialExtensions,
      EnqueueExtensions {
  static final String NAME = "NodeLeases";
  static final String LABEL = "needs-lease";
  private static final StateKey.Immutable<Boolean> HOLDER_REMOVED = StateKey.ofImmutable(NAME);

  private final Map<String, String> holderByNode = new HashMap<>();
  private final Set<String> removedInTrial = new HashSet<>();

  NodeLeases(Handle handle, Duration delay) {
    handle.usage(PodInfo::uid).addListener((before, after) -> {
      if (before != null && after == null && !handle.planning().isInTrial()) {
        handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(() -> {
          holderByNode.values().remove(before.pod().uid());
          handle.activator().activate(handle.podWaits().stream().map(PodWait::pod).toList());
        }));
      }
    });
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    state.write(HOLDER_REMOVED, false);
    return pod.labels().containsKey(LABEL) ? PreFilterDecision.ALL_NODES : PreFilterDecision.SKIP;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    String holder = holderByNode.get(node.name());
    boolean isFree = holder == null || state.read(HOLDER_REMOVED) || removedInTrial.contains(holder);
    return isFree && node.pods().stream().noneMatch(other -> other.labels().containsKey(LABEL))
        ? Status.SUCCESS
        : Status.unschedulable("the lease is taken");
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    state.write(HOLDER_REMOVED, state.read(HOLDER_REMOVED) || holderByNode.containsValue(removed.uid()));
    return Status.SUCCESS;
  }

  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    return Status.SUCCESS; // Filter finds it among the node's pods
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String node) {
    if (pod.labels().containsKey(LABEL)) {
      holderByNode.put(node, pod.uid());
    }
    return Status.SUCCESS;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String node) {
    holderByNode.remove(node, pod.uid());
  }

  @Override
  public List<String> unreleased(PodInfo victim) {
    return holderByNode.containsValue(victim.uid()) ? List.of("the lease of " + victim.nodeName()) : List.of();
  }

  @Override
  public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNode) {
    return holderByNode.containsKey(nominatedNode) ? PreemptionEligibility.notEligible("awaits a lease") : PreemptionEligibility.ELIGIBLE;
  }

  @Override
  public void removedInTrial(PodInfo pod) {
    removedInTrial.add(pod.uid());
  }

  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {}

  @Override
  public void trialEnded() {
    removedInTrial.clear();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
  }
}
