package io.berth.whatif.internal.questions;

import io.berth.app.workload.internal.PodHistory.Replica;
import io.berth.app.workload.internal.PodStates;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.NodeTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The fate of the pods that run when some nodes are taken away. It includes pods of other nodes that are preempted in consequence. */
final class Displacement {

  private final Set<String> nodes;
  private final Map<Replica, Pod> running = new LinkedHashMap<>();

  /** Notes the running pods, except those that belong to their nodes. */
  Displacement(Simulation simulation, Set<String> nodes) {
    this.nodes = nodes;
    for (Replica replica : simulation.controlPlane().history().all()) {
      Pod pod = replica.pod();
      if (!replica.isGone() && PodStates.isBound(pod) && PodStates.isActive(pod) && !NodeTemplate.isNodeAgent(pod)) {
        running.put(replica, pod);
      }
    }
  }

  /** Returns the number of pods whose replacements run on another node. */
  int moved() {
    return (int) running.entrySet().stream()
        .filter(entry -> !isLost(entry.getKey()) && PodStates.isBound(entry.getKey().pod()))
        .filter(entry -> !PodStates.node(entry.getKey().pod()).equals(PodStates.node(entry.getValue())))
        .count();
  }

  /** Returns the replacements that have no node. */
  List<Pod> pending() {
    return running.keySet().stream().filter(replica -> !isLost(replica)).map(Replica::pod).filter(pod -> !PodStates.isBound(pod)).toList();
  }

  /** Returns the pods that were deleted without a replacement, or are still on one of the nodes. */
  List<Pod> notReplaced() {
    return running.keySet().stream().filter(this::isLost).map(Replica::pod).toList();
  }

  private boolean isLost(Replica replica) {
    return replica.isGone() || nodes.contains(PodStates.node(replica.pod()));
  }
}
