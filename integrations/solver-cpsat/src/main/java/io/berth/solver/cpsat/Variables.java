package io.berth.solver.cpsat;

import com.google.ortools.sat.BoolVar;
import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.Literal;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.Problem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The variables of one phase, with hints from a plan. Pods and nodes are indexes into the snapshot's lists. */
final class Variables {
  /** A pod that may come to a node. */
  record Arrival(SnapshotPod pod, Literal chosen) {}

  /** A node with the pods that are on it and those that may come. */
  record Host(SnapshotNode node, List<PodVariables> residents, List<Arrival> arrivals) {}

  private final CpModel model;
  private final List<PodVariables> pods = new ArrayList<>();
  private final List<Host> hosts = new ArrayList<>();
  private final Map<String, Integer> nodeIndex = new HashMap<>();
  private final Map<Integer, Literal> keptNodes = new TreeMap<>();

  /** Creates the choices of all pods: the fixed ones stay as they are, and the others may go to their destinations. */
  Variables(CpModel model, Problem problem, Plan hint, Predicate<SnapshotPod> fixed, Function<SnapshotPod, BitSet> destinations) {
    this.model = model;
    for (SnapshotNode node : problem.snapshot().nodes()) {
      nodeIndex.put(node.name(), hosts.size());
      hosts.add(new Host(node, new ArrayList<>(), new ArrayList<>()));
    }
    Map<SnapshotPod, String> hinted = hint.steps().stream().collect(Collectors.toMap(Step::pod, Step::to));
    for (SnapshotPod pod : problem.snapshot().pods()) {
      boolean optional = pod.isPending() || problem.goal().equals(Goal.PLACE_PENDING);
      int position = indexOf(hinted.getOrDefault(pod, pod.node()));
      add(fixed.test(pod) ? constants(pod) : choices(pod, destinations.apply(pod), optional, position));
    }
    List<SnapshotNode> emptied = problem.goal().emptied(problem.snapshot(), hint);
    hosts.stream().filter(host -> problem.goal().wantsEmpty(host.node())).forEach(host -> addKept(host, !emptied.contains(host.node())));
  }

  private PodVariables constants(SnapshotPod pod) {
    Literal stays = pod.isPending() ? model.falseLiteral() : model.trueLiteral();
    return new PodVariables(pod, indexOf(pod.node()), stays, stays.not(), Map.of());
  }

  private PodVariables choices(SnapshotPod pod, BitSet destinations, boolean optional, int hinted) {
    int home = indexOf(pod.node());
    Map<Integer, Literal> arrivals = new TreeMap<>();
    destinations.stream().filter(node -> node != home).forEach(node -> arrivals.put(node, newLiteral(node == hinted)));
    Literal stays = pod.isPending() ? model.falseLiteral() : newLiteral(hinted == home);
    Literal unplaced = optional ? newLiteral(hinted < 0 || (hinted != home && !destinations.get(hinted))) : model.falseLiteral();
    model.addExactlyOne(Stream.concat(Stream.of(stays, unplaced), arrivals.values().stream()).toList());
    return new PodVariables(pod, home, stays, unplaced, arrivals);
  }

  private void add(PodVariables pod) {
    pods.add(pod);
    pod.arrivals().forEach((node, chosen) -> hosts.get(node).arrivals().add(new Arrival(pod.pod(), chosen)));
    if (pod.home() >= 0) {
      hosts.get(pod.home()).residents().add(pod);
    }
  }

  private void addKept(Host host, boolean hinted) {
    Literal kept = newLiteral(hinted);
    host.residents().stream().filter(pod -> pod.pod().occupiesNode()).forEach(pod -> model.addImplication(pod.stays(), kept));
    host.arrivals().forEach(arrival -> model.addImplication(arrival.chosen(), kept));
    keptNodes.put(indexOf(host.node().name()), kept);
  }

  private Literal newLiteral(boolean hinted) {
    BoolVar variable = model.newBoolVar("");
    model.addHint(variable, hinted ? 1 : 0);
    return variable;
  }

  List<PodVariables> pods() {
    return pods;
  }

  List<Host> hosts() {
    return hosts;
  }

  /** Returns, for each node that the goal wants empty, the literal that is true if it is still in use. */
  Map<Integer, Literal> keptNodes() {
    return keptNodes;
  }

  /** Returns the index of a node, or -1 for an unknown or empty name. */
  int indexOf(String node) {
    return nodeIndex.getOrDefault(node, -1);
  }

  Plan toPlan(Predicate<Literal> solution) {
    List<Step> steps = new ArrayList<>();
    pods.stream().filter(pod -> pod.home() >= 0 && solution.test(pod.unplaced())).forEach(pod -> steps.add(Step.eviction(pod.pod())));
    for (Host host : hosts) {
      host.arrivals().stream()
          .filter(arrival -> solution.test(arrival.chosen()))
          .forEach(arrival -> steps.add(new Step(arrival.pod(), host.node().name())));
    }
    return Plan.of(steps);
  }
}
