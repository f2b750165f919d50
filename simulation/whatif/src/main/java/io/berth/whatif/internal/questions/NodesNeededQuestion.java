package io.berth.whatif.internal.questions;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.VolumeKinds;
import io.berth.scheduler.Explanation;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.engine.PlacedReplicas;
import io.berth.whatif.internal.engine.SimulatedGangs;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.CustomNodeObjects;
import io.berth.whatif.internal.input.NodeTemplate;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.ControllerReport;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.PodHistory;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.Preemption;
import io.berth.whatif.result.Rejection;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How many nodes of a kind the pending pods need. Nodes join one at a time, each getting its DaemonSet pods first, until no pod is pending
 * or a new node takes none and brings no gang closer to its minimum.
 *
 * <p>With the default profile and 100 or more pending pods, the pods for which no node has room are not tried. Rarely, that changes the
 * order of two attempts, and so the answer.
 */
public record NodesNeededQuestion(Subject name) implements CapacityQuestion<NodesNeeded> {

  @Override
  public NodesNeeded answer(Inquiry inquiry) {
    Simulation simulation = inquiry.start(Set.of());
    NodeTemplate template = template(inquiry, simulation);
    String kind = template.node().getMetadata().getName();
    Growth settled = grow(template, simulation);
    List<PendingPod> pending = withCurrentMessages(inquiry.reasons(simulation, simulation.pending()), simulation.world());
    Caveats.warnOfOtherSchedulers(simulation.pending(), simulation.world().schedulerNames(), inquiry.problems());
    simulation.warnOfGaps(false, inquiry.problems());
    if (settled.nodes > 0 || !pending.isEmpty()) {
      inquiry.underWay().doubtfulNodes().forEach(node -> inquiry.problems().guess("doubtful node", new Problem(null, "Node " + node, "",
          "may still be starting, and what it does not offer yet is not counted", "ask again when it is ready and has its GPUs")));
    }
    var shortfalls = new ControllerReport(null, List.of(), simulation.controlPlane().shortfalls());
    Growth reserve = reserve(inquiry, template, settled.nodes, simulation);
    int nodes = settled.nodes + reserve.nodes;
    int placed = Math.max(settled.placed, reserve.placed);
    Map<String, Object> fields = ReportTree.map("like", kind, "nodes", nodes, "placed", placed, "pending", ReportTree.pending(pending));
    fields.putAll(shortfalls.tree());
    List<Preemption> victims = simulation.world().preempted();
    String headline = headline(kind, nodes, placed, pending.size()) + conditions(victims, shortfalls.shortfalls())
        + (reserve.nodes == 0 ? "" : " Depending on when the changes under way end, " + settled.nodes + " may be enough.");
    Rendering rendering = inquiry.render(headline, shortfalls.text() + TableReport.pending(pending), fields);
    return new Result(nodes, placed, pending, rendering.wording().ofValues(shortfalls.incomplete()), victims, rendering);
  }

  /** A number of new nodes, and of the pods that get a node because of them. */
  private record Growth(int nodes, int placed) {}

  private static Growth grow(NodeTemplate template, Simulation simulation) {
    simulation.world().beginAddingNodes();
    Iterator<String> names = freeNames(simulation).iterator();
    // Pods that are gone again count too, since a rollout deletes an old pod for each new one that gets a node.
    PodHistory history = simulation.controlPlane().history();
    int placedBefore = history.placed();
    int placed = placedBefore;
    int nodes = 0;
    int added = 0;
    var gangs = new GangProgress(simulation.world().gangs(), () -> pending(simulation));
    while (pending(simulation).findAny().isPresent()) {
      add(template, names.next(), simulation);
      added++;
      boolean mayHelpGang = gangs.mayGainFromMore(added - nodes);
      if (history.placed() > placed) {
        placed = history.placed();
        nodes = added;
      } else if (!mayHelpGang) {
        break; // the last nodes are not counted, but the reasons of the remaining pods include them
      }
    }
    simulation.world().endAddingNodes();
    return new Growth(nodes, placed - placedBefore);
  }

  /** Returns the most that any of the other timings needs beyond these nodes. Doubts the answer if no number of nodes is enough there. */
  private static Growth reserve(Inquiry inquiry, NodeTemplate template, int nodes, Simulation settled) {
    var timings = new Timings(inquiry, Set.of(), settled);
    var most = new Growth(0, 0);
    Set<String> unhelped = new TreeSet<>();
    for (int timing = 0; timing < timings.count(); timing++) {
      Simulation other = timings.play(timing, each -> add(template, nodes, each));
      Growth more = grow(template, other);
      if (more.nodes > most.nodes) {
        most = more;
      }
      unhelped.addAll(timings.belowPromise(PlacedReplicas.in(other)));
    }
    if (!unhelped.isEmpty()) {
      String what = "depending on when the changes under way end, " + TableReport.names(List.copyOf(unhelped))
          + " may lack room that such nodes do not give";
      inquiry.renderer().doubtAnswer(new Problem(null, "", "", what, "wait for them, and ask again"));
    }
    return most;
  }

  private static Stream<String> freeNames(Simulation simulation) {
    return Stream.iterate(1, i -> i + 1).map(i -> "new-node-" + i).filter(node -> simulation.world().cluster().node(node) == null);
  }

  private static void add(NodeTemplate template, int nodes, Simulation simulation) {
    simulation.world().beginAddingNodes();
    freeNames(simulation).limit(nodes).forEach(node -> add(template, node, simulation));
    simulation.world().endAddingNodes();
  }

  private static void add(NodeTemplate template, String node, Simulation simulation) {
    simulation.apply(template.copy(node));
    simulation.settle();
  }

  /** The number of members that fit, for the gangs that wait below their minimum, and the room that groups find for {@code minResources}. */
  private static final class GangProgress {
    private final SimulatedGangs gangs;
    private final Supplier<Stream<Pod>> pending;
    /** Not a sum: a gang that comes closer to its start may begin to hold the room in which members of the others have fit. */
    private Map<PodGroupState, Integer> fitting = Map.of();
    private Map<String, String> shortfalls = Map.of();

    GangProgress(SimulatedGangs gangs, Supplier<Stream<Pod>> pending) {
      this.gangs = gangs;
      this.pending = pending;
      mayGainFromMore(0);
    }

    /** New nodes may be in another domain than a gang's best, so a gang with a topology waits for as many nodes as it lacks pods. */
    boolean mayGainFromMore(int unusedNodes) {
      Map<PodGroupState, Pod> waiting = gangs.of(pending.get());
      waiting.keySet().removeIf(gang -> gang.missingCore().isEmpty());
      Map<PodGroupState, Integer> before = fitting;
      fitting = new HashMap<>();
      waiting.forEach((gang, pod) -> gangs.fit(pod).ifPresent(fit -> fitting.put(gang, fit.placed().size())));
      boolean anyFitsMore = fitting.entrySet().stream().anyMatch(each -> each.getValue() > before.getOrDefault(each.getKey(), 0));
      Map<String, String> earlier = shortfalls;
      shortfalls = gangs.shortfalls(pending.get());
      return anyFitsMore || !shortfalls.equals(earlier) || waiting.keySet().stream()
          .anyMatch(gang -> gang.root().tree().anyMatch(PodGroupInfo::hasTopology) && unusedNodes < gang.missingCore().size());
    }
  }

  private record Result(
      int nodes, int placed, List<PendingPod> pending, Map<String, String> incomplete, List<Preemption> preemptions, Rendering rendering)
      implements
        NodesNeeded,
        Rendering.Rendered {
    @Override
    public boolean leavesPodsPending() {
      return !pending.isEmpty() || !incomplete.isEmpty();
    }

    @Override
    public boolean isNo() {
      return leavesPodsPending();
    }

    @Override
    public String toString() {
      return rendering.toString();
    }
  }

  /** The scheduler does not retry a pod for a node that cannot help it, so the pod's message may be older than the new nodes. */
  private static List<PendingPod> withCurrentMessages(List<PendingPod> pods, World world) {
    String current = "0/" + world.cluster().list(ResourceKind.NODES).size() + " nodes";
    Map<List<Rejection>, Optional<String>> messages = new HashMap<>();
    return pods.stream().map(pod -> {
      if (pod.rejections().isEmpty() || pod.message().contains(current)) {
        return pod;
      }
      String key = pod.namespace() + "/" + pod.pod();
      Optional<String> message =
          messages.computeIfAbsent(pod.rejections(), _ -> world.explanations().explain(key).map(Explanation::message));
      return new PendingPod(pod.namespace(), pod.pod(), Caveats.withoutNotFound(message.orElse(pod.message())), pod.rejections());
    }).toList();
  }

  private NodeTemplate template(Inquiry inquiry, Simulation simulation) {
    List<HasMetadata> file = inquiry.read(name, simulation.world().kinds()).stream().map(Manifest::object).toList();
    InMemoryCluster cluster = simulation.world().cluster();
    List<ResourceKind<?>> custom = simulation.world().customPlugins().ownKinds();
    String wanted = DrainQuestion.nodeName(name.name());
    if (!name.isFile() && inquiry.underWay().leavingNodes().contains(wanted)) { // the simulation has removed it
      List<HasMetadata> input = inquiry.input().toStore().stream().map(Manifest::object).toList();
      HasMetadata leaving =
          input.stream().filter(each -> each instanceof Node && Workloads.key(each).equals(wanted)).findFirst().orElseThrow();
      return NodeTemplate.of((Node) leaving, input, custom, inquiry.problems());
    }
    Stream<Node> nodes = !name.isFile()
        ? Stream.ofNullable(cluster.node(wanted))
        : file.stream().filter(Node.class::isInstance).map(Node.class::cast);
    Stream<ResourceKind<?>> builtIn =
        Stream.of(ResourceKind.RESOURCE_SLICES, VolumeKinds.CSI_NODES, VolumeKinds.CAPACITIES, VolumeKinds.VOLUMES, ResourceKind.PODS);
    Stream<HasMetadata> existing = Stream.concat(builtIn, custom.stream()).flatMap(kind -> cluster.list(kind).stream());
    Node node = inquiry.single(nodes.toList(), "--nodes-needed " + name, "node");
    NodeTemplate template = NodeTemplate.of(node, file.isEmpty() ? existing.toList() : file, custom, inquiry.problems());
    if (name.isFile()) {
      CustomNodeObjects.warnOfMissing(template, cluster, custom, inquiry.problems());
    }
    return template;
  }

  private static Stream<Pod> pending(Simulation simulation) {
    return simulation.controlPlane().history().pending().filter(pod -> !Workloads.isNodeAgent(pod));
  }

  private static String headline(String kind, int nodes, int placed, int pending) {
    if (nodes == 0) {
      return pending == 0 ? "No node is needed: no pod is pending." : "Nodes like " + kind + " would take no pending pod.";
    }
    return Plurals.count(nodes, "more node") + " like " + kind + (nodes == 1 ? " is" : " are") + " needed for "
        + Plurals.count(placed, "pending pod") + (pending == 0 ? "." : "; further nodes would not help the other " + pending + ".");
  }

  /** Returns the sentences about pods that do not count as pending, although they do not run. */
  private static String conditions(List<Preemption> victims, List<Shortfall> shortfalls) {
    String preempted = TableReport.names(victims.stream().map(victim -> victim.namespace() + "/" + victim.pod()).toList());
    String incomplete = TableReport.names(shortfalls.stream().map(Shortfall::workload).toList());
    return (victims.isEmpty() ? "" : " That is after the preemption of " + preempted + ".")
        + (shortfalls.isEmpty() ? "" : " Still incomplete: " + incomplete + ".");
  }
}
