package io.berth.whatif.internal.plan;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.NodeTaint;
import io.berth.manifests.Problems;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.opsche.plan.Plan;
import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.Transition;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.internal.questions.Inquiry;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.PodHistory;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What becomes of a cluster without a plan, once the changes {@linkplain UnderWay under way} have finished. A plan is made for the pods
 * that exist now, and must not take the room that other pods get in this forecast.
 *
 * <p>For example, {@code db-1} terminates on n2, which therefore looks empty. In the forecast its replacement runs there. A plan that
 * removes n2 leaves the StatefulSet a pod short, so n2 is kept.
 */
final class Forecast {

  /** A pod that gets a node. */
  private record Arrival(String pod, String workload, String node) {}

  private final UnderWay underWay;
  private final List<Arrival> arrivals;
  private final Set<String> pendingNow;
  private final PlacedReplicas placed;

  /** The pods that would use each node that has not started. An autoscaler has often added the node for those very pods. */
  private final Map<String, List<String>> usersOfUnstarted = new TreeMap<>();

  /** Creates the forecast for a cluster in which nothing changes. */
  Forecast(UnderWay underWay) {
    this.underWay = underWay;
    arrivals = List.of();
    pendingNow = Set.of();
    placed = PlacedReplicas.NONE;
  }

  /** Simulates the inquiry's input, and reports the changes whose end is in doubt. */
  Forecast(Inquiry inquiry, Set<String> pendingNow, Problems problems) {
    this.pendingNow = pendingNow;
    underWay = inquiry.underWay();
    Set<String> late = new TreeSet<>(underWay.unstartedNodes());
    late.removeAll(underWay.startingNodes());
    Simulation simulation = inquiry.startForPlan(late, Set.of());
    new Transition(underWay, simulation).warnOfBlockedDrains(problems);
    arrivals = underWay.isEmpty() ? List.of() : arrivalsIn(simulation);
    placed = PlacedReplicas.in(simulation);
    findUsersOfUnstarted(simulation, late);
  }

  /**
   * Starts also the nodes that are not counted on, since they may yet serve the pods that wait. GPUs that a node does not offer cannot be
   * simulated, because their number is unknown. So each pod that still waits for GPUs keeps one such node, if the node suits it otherwise.
   */
  private void findUsersOfUnstarted(Simulation simulation, Set<String> late) {
    new Transition(underWay, simulation).start(late);
    late.forEach(node -> simulation.controlPlane().nodes().cordon(node, false));
    simulation.settle();
    arrivalsIn(simulation).stream().filter(each -> underWay.unstartedNodes().contains(each.node))
        .forEach(each -> addUser(each.node, each.pod));

    List<NodeInfo> withoutGpus =
        underWay.nodesWithoutGpus().stream().flatMap(name -> Stream.ofNullable(simulation.world().cluster().node(name)))
            .map(NodeInfo::of).collect(Collectors.toCollection(ArrayList::new));
    boolean comparisons = simulation.world().configuration().gates().enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    for (Pod pod : newPods(simulation).filter(each -> !PodStates.isBound(each)).toList()) {
      takeOneFor(PodInfo.of(pod, simulation.world().requests()), withoutGpus, comparisons)
          .ifPresent(node -> addUser(node, Workloads.key(pod)));
    }
  }

  private void addUser(String node, String pod) {
    usersOfUnstarted.computeIfAbsent(node, _ -> new ArrayList<>()).add(pod);
  }

  private static List<Arrival> arrivalsIn(Simulation simulation) {
    return newPods(simulation).filter(PodStates::isBound)
        .map(pod -> new Arrival(Workloads.key(pod), PlacedReplicas.workloadOf(pod, simulation.world().cluster()), PodStates.node(pod)))
        .toList();
  }

  private static Stream<Pod> newPods(Simulation simulation) {
    return simulation.controlPlane().history().toPlace().stream().filter(replica -> !replica.isGone()).map(PodHistory.Replica::pod)
        .filter(pod -> !Workloads.isNodeAgent(pod));
  }

  /** Removes the first of the nodes that would suit the pod once it offers its GPUs, and returns its name. */
  private static Optional<String> takeOneFor(PodInfo pod, List<NodeInfo> withoutGpus, boolean comparisons) {
    Resources requests = pod.resources().incoming();
    if (GpuNames.USUAL.count(requests).signum() == 0 && pod.pod().getSpec().getResourceClaims().isEmpty()) {
      return Optional.empty();
    }
    List<ResourceName> others = requests.names().stream().filter(name -> !GpuNames.USUAL.isResource(name)).toList();
    for (NodeInfo node : withoutGpus) {
      if (pod.requiredNodeAffinity().matches(node.name(), node.labels())
          && pod.tolerations().firstUntolerated(node.taints(), NodeTaint::preventsScheduling, comparisons) == null
          && others.stream().allMatch(name -> requests.get(name) <= node.allocatable().get(name))) {
        withoutGpus.remove(node);
        return Optional.of(node.name());
      }
    }
    return Optional.empty();
  }

  /** Returns whether any pod gets a node while changes are under way. */
  boolean hasArrivals() {
    return !arrivals.isEmpty();
  }

  /** Returns the nodes that no plan proposes to remove, each with a phrase that follows its name. */
  Map<String, String> unremovableNodes() {
    Map<String, String> reasons = new TreeMap<>();
    usersOfUnstarted.forEach((node, pods) -> reasons.put(node, "is still starting, and " + TableReport.names(pods) + " would use it"));
    underWay.leavingNodes().forEach(node -> reasons.put(node, "is being removed already"));
    return reasons;
  }

  /** Returns the nodes that get pods which do not exist yet, so that no plan can place them. */
  Map<String, String> nodesOfNewPods() {
    return neededNodes(pendingNow);
  }

  /** Returns the nodes that get other pods than these, each with a phrase that follows its name. */
  Map<String, String> neededNodes(Set<String> exceptPods) {
    Map<String, Set<String>> workloads = new TreeMap<>();
    arrivals.stream().filter(each -> !exceptPods.contains(each.pod))
        .forEach(each -> workloads.computeIfAbsent(each.node, _ -> new TreeSet<>()).add(each.workload));
    Map<String, String> reasons = new TreeMap<>();
    workloads.forEach(
        (node, names) -> reasons.put(node, "is needed for " + TableReport.names(List.copyOf(names)) + " after the changes under way"));
    return reasons;
  }

  /** Returns the starting node that each pod gets, by {@code namespace/name}. */
  Map<String, String> startingNodeByPod() {
    return arrivals.stream().filter(each -> underWay.startingNodes().contains(each.node))
        .collect(Collectors.toMap(Arrival::pod, Arrival::node));
  }

  /** Returns the workloads that have fewer placed pods after the plan than in the forecast, except those that it means to evict. */
  List<String> harmedBy(Plan plan, Simulation played) {
    if (!hasArrivals()) {
      return List.of();
    }
    Set<String> evicted =
        plan.evictions().stream().map(step -> PlacedReplicas.workloadOf(step.pod().info().pod(), played.world().cluster()))
            .collect(Collectors.toSet());
    return PlacedReplicas.in(played).worseThan(placed).stream().filter(workload -> !evicted.contains(workload)).toList();
  }
}
