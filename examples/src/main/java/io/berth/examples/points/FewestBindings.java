package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Prefers the nodes to which the fewest pods are being bound at the moment. */
public final class FewestBindings implements ReservePlugin, PostBindPlugin, ScorePlugin {
  // The UIDs of the pods that are reserved and not bound yet, by node.
  final Map<String, Set<String>> binding = new HashMap<>();

  @Override
  public String name() {
    return "FewestBindings";
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String nodeName) {
    binding.computeIfAbsent(nodeName, node -> new HashSet<>()).add(pod.uid());
    return Status.SUCCESS;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String nodeName) {
    Set<String> pods = binding.get(nodeName);
    if (pods != null && pods.remove(pod.uid()) && pods.isEmpty()) {
      binding.remove(nodeName);
    }
  }

  @Override
  public void postBind(CycleState state, PodInfo pod, String nodeName) {
    unreserve(state, pod, nodeName); // The scheduler does not call it for a pod that was bound.
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    return MAX_NODE_SCORE / (1 + binding.getOrDefault(node.name(), Set.of()).size());
  }
}
