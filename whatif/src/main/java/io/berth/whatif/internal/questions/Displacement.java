package io.berth.whatif.internal.questions;

import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.PodHistory.Replica;
import io.berth.app.workload.internal.PodStates;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.NodeTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The fate of the pods that run when some nodes are taken away. It includes pods of other nodes that are preempted in consequence. */
final class Displacement {

  private final Set<String> nodes;
  private final Map<Replica, Pod> running = new LinkedHashMap<>();
  private final Simulation simulation;
  private final List<PodGroupInfo> gangs = new ArrayList<>();

  /** Notes the running pods, except those that belong to their nodes. */
  Displacement(Simulation simulation, Set<String> nodes) {
    this.nodes = nodes;
    for (Replica replica : simulation.controlPlane().history().all()) {
      Pod pod = replica.pod();
      if (!replica.isGone() && PodStates.isBound(pod) && PodStates.isActive(pod) && !NodeTemplate.isNodeAgent(pod)) {
        running.put(replica, pod);
      }
    }
    this.simulation = simulation;
    simulation.world().gangs().of(running.values().stream().filter(pod -> nodes.contains(PodStates.node(pod)))).keySet().stream()
        .filter(gang -> gang.hasMinimum() && !gang.hasMinimumWithout(pod -> nodes.contains(pod.nodeName())))
        .forEach(gang -> gangs.add(gang.root()));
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

  /** Warns of the gangs that had their minimum and needed pods on the nodes for it. Most jobs restart when such a pod is replaced. */
  void warnOfGangs(Problems problems) {
    Set<PodGroupInfo> complete = gangs.isEmpty() ? Set.of() : simulation.world().gangs().of(running.keySet().stream().map(Replica::pod))
        .keySet().stream().filter(gang -> gang.hasMinimumWithout(pod -> nodes.contains(pod.nodeName()))).map(PodGroupState::root)
        .collect(Collectors.toSet());
    gangs.forEach(root -> {
      boolean whole = complete.contains(root);
      String what = whole ? "falls below its minimum until its replacements run" : "stays below its minimum";
      problems.warning("gang " + what, new Problem(null, "gang " + root.name(), "", what, whole ? "the job may restart" : ""));
    });
  }

  private boolean isLost(Replica replica) {
    return replica.isGone() || nodes.contains(PodStates.node(replica.pod()));
  }
}
