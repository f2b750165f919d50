package io.berth.whatif.internal.questions;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.ControlCharacters;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Plurals;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.VolumeTies;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.ControllerReport;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.PodChange;
import io.berth.whatif.result.ZoneLoss;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Simulates the loss of all nodes of some zones, or of all nodes with a label. */
public record ZoneLossQuestion(List<String> zones) implements CapacityQuestion<ZoneLoss> {

  private static final String ZONE = "topology.kubernetes.io/zone";

  /** The time given to quotas to stop charging the lost pods, and to controllers to retry. No event announces either. */
  private static final Duration QUOTA_RELEASE = Duration.ofHours(1);

  public ZoneLossQuestion {
    zones = zones.stream().map(String::strip).distinct().toList();
  }

  @Override
  public ZoneLoss answer(Inquiry inquiry) {
    Simulation simulation = inquiry.start(nodesInInput(inquiry));
    inquiry.warnOfUnfinishedChanges(simulation);
    ControlPlane plane = simulation.controlPlane();
    Set<String> lost = new TreeSet<>();
    zones.forEach(zone -> lost.addAll(nodes(zone, inquiry, plane.cluster().list(ResourceKind.NODES))));
    VolumeTies.warnIfIgnored(lost, simulation.world(), inquiry.problems());
    Map<String, List<String>> lostVolumes = VolumeTies.lostWith(lost, plane.cluster());
    var displacement = new Displacement(simulation, lost, inquiry.problems());
    lose(lost, simulation);
    Displacement.Outcome displaced = displacement.outcome();
    if (displaced.pending().isEmpty() && displaced.notReplaced().isEmpty()) {
      var timings = new Timings(inquiry, lost, simulation);
      Optional<Timings.Harm> harm = timings.harmOf(lost, other -> lose(lost, other));
      if (harm.isPresent()) {
        return describeHarm(inquiry, timings, harm.get(), lost, lostVolumes);
      }
    }
    return describe(inquiry, simulation, displacement, displaced, lost, lostVolumes);
  }

  /** A zone does not wait for the changes under way before it fails, so the report shows the timing that does harm. */
  private ZoneLoss describeHarm(Inquiry inquiry, Timings timings, Timings.Harm harm, Set<String> lost,
      Map<String, List<String>> lostVolumes) {
    List<Displacement> noted = new ArrayList<>();
    Simulation simulation = timings.play(harm.timing(), other -> {
      other.mark();
      noted.add(new Displacement(other, lost, new Problems()));
      lose(lost, other);
    });
    Displacement displacement = noted.get(0);
    InMemoryCluster cluster = simulation.world().cluster();
    Set<String> harmed = Set.copyOf(harm.workloads());
    List<Pod> pods =
        cluster.list(ResourceKind.PODS).stream().filter(pod -> harmed.contains(PlacedReplicas.workloadOf(pod, cluster))).toList();
    List<Pod> pending = pods.stream().filter(pod -> PodStates.isActive(pod) && !PodStates.isBound(pod)).toList();
    Set<String> waiting = PlacedReplicas.in(simulation).waiting();
    List<Pod> stuck = pods.stream()
        .filter(pod -> lost.contains(PodStates.node(pod)) && !waiting.contains(PlacedReplicas.workloadOf(pod, cluster))).toList();
    String what =
        "the answer depends on when and where pods start; this is one outcome, which harms " + TableReport.names(harm.workloads());
    inquiry.renderer().doubtAnswer(new Problem(null, "", "", what, "ask again after the changes under way"));
    var displaced = new Displacement.Outcome(displacement.outcome().moved(), pending, stuck);
    return describe(inquiry, simulation, displacement, displaced, lost, lostVolumes);
  }

  private ZoneLoss describe(Inquiry inquiry, Simulation simulation, Displacement displacement, Displacement.Outcome displaced,
      Set<String> lost, Map<String, List<String>> lostVolumes) {
    ControlPlane plane = simulation.controlPlane();
    List<PendingPod> pending = inquiry.reasons(simulation, displaced.pending());
    List<String> notReplaced = displaced.notReplaced().stream().map(Workloads::key).toList();
    Caveats.warnOfOtherSchedulers(displaced.pending(), simulation.world().schedulerNames(), inquiry.problems());
    Caveats.warnOfRunOncePods(plane.nodes().lostRunOncePods(), inquiry.problems());
    displacement.warnOfGangs(inquiry.problems());
    simulation.warnOfGaps(false, inquiry.problems());

    var changes = new ControllerReport(simulation.differences(), List.of(), plane.shortfalls());
    Map<String, Object> fields = ReportTree.map(
        "nodes", List.copyOf(lost), "moved", displaced.moved(), "pending", ReportTree.pending(pending), "notReplaced", notReplaced);
    fields.putAll(changes.tree());
    String data = "";
    if (!lostVolumes.isEmpty()) {
      fields.put("lostVolumes", lostVolumes);
      data =
          lostVolumes.entrySet().stream().map(pod -> ControlCharacters.escapeLine(pod.getKey() + ": " + String.join(", ", pod.getValue())))
              .collect(Collectors.joining("\n", "Pods whose volumes are lost\n", "\n\n"));
    }
    Section left = VolumeTies.leftOn(lost, plane.cluster());
    fields.putAll(left.fields());
    String headline = "Without " + String.join(", ", zones) + " (" + Plurals.count(lost.size(), "node") + "): "
        + Plurals.count(displaced.moved(), "pod") + " moved, " + pending.size() + " pending, " + notReplaced.size() + " not replaced.";
    String gone = notReplaced.isEmpty() ? "" : "Not replaced\n" + TableReport.names(notReplaced) + "\n\n";
    Rendering rendering = inquiry.render(headline, changes.text() + data + left.text() + gone + TableReport.pending(pending), fields);
    return new Result(List.copyOf(lost), displaced.moved(), List.copyOf(pending), notReplaced, Collections.unmodifiableMap(lostVolumes),
        changes.changes(), rendering);
  }

  private static void lose(Set<String> nodes, Simulation simulation) {
    nodes.forEach(simulation.controlPlane().nodes()::lose);
    simulation.controlPlane().finishTerminations(); // grace periods on other nodes run while the lost pods tolerate the failure
    simulation.settle();
    if (!simulation.controlPlane().shortfalls().isEmpty()) {
      simulation.world().goTo(simulation.world().time().now().plus(QUOTA_RELEASE));
      simulation.settle();
    }
  }

  private record Result(List<String> nodes, int moved, List<PendingPod> pending, List<String> notReplaced,
      Map<String, List<String>> lostVolumes, List<PodChange> changes, Rendering rendering) implements ZoneLoss, Rendering.Rendered {
    @Override
    public boolean leavesPodsPending() {
      return !pending.isEmpty();
    }

    @Override
    public boolean isNo() {
      return !survives();
    }

    @Override
    public String toString() {
      return rendering.toString();
    }
  }

  private Set<String> nodesInInput(Inquiry inquiry) {
    return inquiry.input().nodes().stream().map(node -> node.object().getMetadata())
        .filter(node -> zones.stream().anyMatch(zone -> valueOf(zone).equals(node.getLabels().get(labelOf(zone)))))
        .map(ObjectMeta::getName).collect(Collectors.toSet());
  }

  private static String labelOf(String zone) {
    return zone.contains("=") ? zone.substring(0, zone.indexOf('=')) : ZONE;
  }

  private static String valueOf(String zone) {
    return zone.substring(zone.indexOf('=') + 1);
  }

  private static Set<String> nodes(String zone, Inquiry inquiry, List<Node> all) {
    String label = labelOf(zone);
    Map<String, Set<String>> byValue = new TreeMap<>();
    all.stream().map(Node::getMetadata).filter(node -> node.getLabels().containsKey(label))
        .forEach(node -> byValue.computeIfAbsent(node.getLabels().get(label), _ -> new TreeSet<>()).add(node.getName()));
    Set<String> nodes = byValue.get(valueOf(zone));
    if (nodes == null) {
      String values = TableReport.names(List.copyOf(byValue.keySet()));
      String advice = byValue.isEmpty() ? "select the nodes by another label, as LABEL=VALUE" : "the values are " + values;
      throw inquiry.invalid("--lose-zone " + zone, "no node has this value of " + label, advice);
    }
    return nodes;
  }
}
