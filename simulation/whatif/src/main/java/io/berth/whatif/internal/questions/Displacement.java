package io.berth.whatif.internal.questions;

import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.opsche.snapshot.Pods;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The fate of the pods that run when some nodes are taken away. It includes pods of other nodes that are preempted in consequence. A
 * Deployment is judged by its number of running pods, since a rollout that goes on meanwhile deletes pods without any loss.
 */
final class Displacement {
  private final Set<String> nodes;
  private final Simulation simulation;
  private final ControlPlane plane;
  private final List<PodGroupInfo> gangs = new ArrayList<>();
  private final Map<Replica, Pod> running = new LinkedHashMap<>();

  /**
   * The state after the nodes were taken away.
   *
   * @param moved the number of pods whose replacements run on another node
   * @param pending the replacements that have no node
   * @param notReplaced the pods that were deleted without a replacement, or are still on one of the nodes
   */
  record Outcome(int moved, List<Pod> pending, List<Pod> notReplaced) {}

  /** Notes the running pods, except those that belong to their nodes. */
  Displacement(Simulation simulation, Set<String> nodes, Problems problems) {
    this.nodes = nodes;
    plane = simulation.controlPlane();
    List<Pod> onNodes = new ArrayList<>();
    for (Replica replica : plane.history().all()) {
      String node = replica.runsOn();
      if (node != null) {
        running.put(replica, replica.pod());
        if (nodes.contains(node)) {
          onNodes.add(replica.pod());
        }
      }
    }
    onNodes.forEach(pod -> noteGuesses(pod, problems));
    this.simulation = simulation;
    simulation.world().gangs().of(onNodes.stream()).keySet().stream()
        .filter(gang -> gang.hasMinimum() && !gang.hasMinimumWithout(pod -> nodes.contains(pod.nodeName())))
        .forEach(gang -> gangs.add(gang.root()));
  }

  private static void noteGuesses(Pod pod, Problems problems) {
    Pods.operatorPins(pod.getMetadata().getLabels()).forEach(pin -> problems.guess(pin.description(),
        new Problem(null, "Pod " + Workloads.key(pod), "", pin.description(), "it is replaced here like any other pod")));
    if (PodStates.condition(pod, "Ready").equals("False") && Owner.of(pod).isPresent()) {
      problems.guess("not ready", new Problem(null, "Pod " + Workloads.key(pod), "", "is not ready",
          "its replacement is assumed to become ready, which may let a rollout go on or a budget allow more"));
    }
  }

  Outcome outcome() {
    int moved = 0;
    List<Pod> pending = new ArrayList<>();
    Set<String> blocked = plane.blocked().stream().map(Shortfall::workload).collect(Collectors.toSet());
    Set<Replica> lost = new LinkedHashSet<>();
    for (Map.Entry<Replica, Pod> entry : running.entrySet()) {
      Pod pod = entry.getKey().pod();
      if (isUntouched(entry.getKey(), entry.getValue())) {
        continue;
      }
      boolean isNew = !pod.getMetadata().getUid().equals(entry.getValue().getMetadata().getUid());
      if (entry.getKey().isGone() || isOnNodes(pod) || (isNew && blocked.contains(Workloads.subject(pod)))) {
        lost.add(entry.getKey());
      } else if (!PodStates.isBound(pod)) {
        pending.add(pod);
      } else if (!PodStates.node(pod).equals(PodStates.node(entry.getValue()))) {
        moved++;
      }
    }
    if (!lost.isEmpty()) {
      for (List<Replica> replicas : byDeployment().values()) {
        moved += excuseRollout(replicas, lost, pending);
      }
    }
    return new Outcome(moved, pending, lost.stream().map(Replica::pod).toList());
  }

  @SuppressWarnings("ReferenceEquality") // each change of a pod gives a new object
  private boolean isUntouched(Replica replica, Pod before) {
    String node = replica.runsOn();
    return replica.pod() == before && node != null && !nodes.contains(node);
  }

  /** Returns for whom plans have evicted pods, or gangs have lost members, by the key of the pod that has taken each victim's place. */
  Map<String, String> evictedFor() {
    Map<String, String> winners = new HashMap<>();
    running.forEach((replica, before) -> simulation.world().evictedFor(before)
        .filter(request -> request.cause().isPlan() || simulation.world().gangs().of(replica.pod()).isPresent())
        .ifPresent(request -> winners.put(Workloads.key(replica.pod()), winners(request))));
    return winners;
  }

  private static String winners(RoomRequest request) {
    return TableReport.names(request.placements().stream().filter(each -> !each.standIn()).map(each -> each.pod().key()).toList());
  }

  private Map<String, List<Replica>> byDeployment() {
    Map<String, List<Replica>> byKey = new LinkedHashMap<>();
    for (Replica replica : plane.history().all()) {
      if (Workloads.root(replica.pod(), plane.cluster()) instanceof Deployment deployment) {
        byKey.computeIfAbsent(Workloads.key(deployment), key -> new ArrayList<>()).add(replica);
      }
    }
    return byKey;
  }

  /**
   * Takes those of one Deployment's replicas out of {@code lost} for which it has other pods or no more need. Adds such other pods to
   * {@code pending} if they have no node. Returns how many of the replicas were on the nodes and have a running successor.
   */
  private int excuseRollout(List<Replica> replicas, Set<Replica> lost, List<Pod> pending) {
    List<Replica> gone = replicas.stream().filter(replica -> replica.isGone() && lost.contains(replica))
        .sorted(Comparator.comparing(this::wasOnNodes))
        .toList();
    if (gone.isEmpty()) {
      return 0;
    }
    long before = replicas.stream().filter(running::containsKey).count();
    long wanted = Math.min(before, Workloads.replicas(Workloads.root(gone.get(0).pod(), plane.cluster())));
    Map<Boolean, List<Replica>> counted = replicas.stream()
        .filter(replica -> !replica.isGone() && PodStates.isActive(replica.pod()))
        .filter(replica -> running.containsKey(replica) || !isOnNodes(replica.pod()))
        .collect(Collectors.partitioningBy(replica -> running.containsKey(replica) || PodStates.isBound(replica.pod())));
    long lacking = Math.max(0, wanted - counted.getOrDefault(true, List.of()).size());
    List<Pod> waiting = counted.getOrDefault(false, List.of()).stream().limit(lacking).map(Replica::pod).toList();
    pending.addAll(waiting);
    gone.stream().limit(Math.max(0, gone.size() - (lacking - waiting.size()))).forEach(lost::remove);
    return (int) Math.max(0, gone.stream().filter(this::wasOnNodes).count() - lacking);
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

  private boolean wasOnNodes(Replica replica) {
    return isOnNodes(Objects.requireNonNull(running.get(replica)));
  }

  private boolean isOnNodes(Pod pod) {
    return nodes.contains(PodStates.node(pod));
  }
}
