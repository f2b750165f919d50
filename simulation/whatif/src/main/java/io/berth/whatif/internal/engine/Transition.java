package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.ControlPlane;
import io.berth.app.workload.internal.Drain;
import io.berth.app.workload.internal.NodeOperations;
import io.berth.app.workload.internal.PodStates;
import io.berth.whatif.internal.input.NodeStates;
import io.berth.whatif.internal.input.UnderWay;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Plays in a simulation the part of what is {@link UnderWay} that no simulated controller does: that of kubelets and autoscalers. */
public final class Transition {

  private final UnderWay underWay;
  private final Simulation simulation;
  private final ControlPlane plane;

  public Transition(UnderWay underWay, Simulation simulation) {
    this.underWay = underWay;
    this.simulation = simulation;
    plane = simulation.controlPlane();
  }

  /**
   * Lets pods end and start, lets nodes start, removes the leaving nodes, and settles.
   *
   * @param spared the nodes that the question itself takes away, so that their pods count for its answer
   */
  public void finish(Set<String> spared) {
    finishPods();
    start(underWay.startingNodes());
    removeNodesAndSettle(spared);
  }

  /** Does the same with slow nodes: the pods settle first, then nodes leave, and nodes start last. Pods may get other nodes that way. */
  public void finishSlowly(Set<String> spared) {
    finishPods();
    simulation.settle();
    removeNodesAndSettle(spared);
    start(underWay.startingNodes());
    simulation.settle();
  }

  /** Does the same, but the nodes start and leave when the earlier half of the terminating pods has ended. */
  public void finishInterleaved(Set<String> spared) {
    List<Pod> terminating = underWay.terminatingPods();
    terminating.stream().sorted(Comparator.comparing(pod -> pod.getMetadata().getDeletionTimestamp())).limit(terminating.size() / 2)
        .map(PodStates::node).distinct().forEach(plane.kubelets()::finishTerminations);
    simulation.settle();
    finish(spared);
  }

  private void finishPods() {
    plane.finishTerminations();
    underWay.startingPods().stream().flatMap(pod -> Stream.ofNullable(plane.cluster().get(pod))).forEach(plane.kubelets()::finishStart);
  }

  private void removeNodesAndSettle(Set<String> spared) {
    List<String> leaving = underWay.leavingNodes().stream().filter(node -> !spared.contains(node)).toList();
    leaving.forEach(plane.nodes()::drain);
    simulation.settle();
    if (!leaving.isEmpty()) {
      leaving.forEach(plane.nodes()::delete);
      simulation.settle();
    }
  }

  /** Makes the nodes ready. They are cordoned meanwhile, so that their DaemonSet pods get room first. */
  public void start(Set<String> nodes) {
    List<String> open = nodes.stream().filter(name -> !NodeOperations.isCordoned(plane.cluster().node(name))).toList();
    open.forEach(name -> plane.nodes().cordon(name, true));
    nodes.forEach(name -> plane.cluster().update(NodeStates.started(Objects.requireNonNull(plane.cluster().node(name)))));
    plane.runDue();
    open.forEach(name -> plane.nodes().cordon(name, false));
  }

  /** Reports the removals that a budget has blocked. An autoscaler may give such a removal up, or wait for ever. */
  public void warnOfBlockedDrains(Problems problems) {
    for (Drain drain : plane.nodes().drains()) {
      if (drain.obstacles().stream().anyMatch(obstacle -> obstacle.startsWith("budget"))) {
        problems.guess("blocked removal", new Problem(null, "Node " + drain.node(), "",
            "is being removed, but " + String.join(", and ", drain.obstacles()),
            "its pods are assumed to need room elsewhere all the same"));
      }
    }
  }
}
