package io.berth.whatif.internal.questions;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.Plurals;
import io.berth.whatif.internal.engine.SimulatedGangs;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.VolumeTies;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.ControllerReport;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.Drain;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.PodChange;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether nodes can be drained so that every pod runs again, and in which order. All are cordoned first, so that no pod moves twice. A
 * node that fails is moved to the front once; if it fails again, it stays in service. Each attempt is a new simulation, at most two for
 * each node, and the last one proves the order. It must also work with the other {@link Timings}.
 * {@code berth plan --empty} asks this question as well.
 */
public record DrainQuestion(List<String> nodes) implements CapacityQuestion<DrainResult> {
  private static final String PENDING = "be pending: ";

  public DrainQuestion {
    nodes = nodes.stream().map(DrainQuestion::nodeName).distinct().toList();
  }

  /** Accepts a name as {@code kubectl get nodes -o name} prints it. */
  public static String nodeName(String given) {
    return given.strip().replaceFirst("^node/", "");
  }

  @Override
  public DrainResult answer(Inquiry inquiry) {
    List<String> order = new ArrayList<>(nodes);
    Set<String> promoted = new HashSet<>();
    List<Drain> blocked = new ArrayList<>();
    List<Pod> runOnce = new ArrayList<>();
    Simulation simulation = inquiry.start(Set.copyOf(order));
    inquiry.warnOfUnfinishedChanges(simulation);
    VolumeTies.warnIfIgnored(nodes, simulation.world(), inquiry.problems());
    while (true) {
      Drain failure = drainAll(inquiry, simulation, order);
      if (failure == null) {
        failure = drainDuringChanges(inquiry, simulation, order);
      }
      if (failure == null) {
        break;
      }
      boolean wasFirst = order.get(0).equals(failure.node());
      order.remove(failure.node());
      if (!wasFirst && promoted.add(failure.node())) {
        order.add(0, failure.node());
      } else {
        blocked.add(failure);
      }
      simulation.warnOfWaits(inquiry.problems().forRepetition());
      runOnce.addAll(simulation.controlPlane().nodes().lostRunOncePods());
      simulation = inquiry.again().start(Set.copyOf(order));
    }
    Caveats.warnOfRunOncePods(runOnce, inquiry.problems());
    simulation.warnOfGaps(true, inquiry.problems());
    var report = new ControllerReport(order.isEmpty() ? null : simulation.differences(), blocked, List.of());
    return describe(inquiry, order, report, VolumeTies.leftOn(nodes, simulation.world().cluster()), !simulation.pending().isEmpty());
  }

  /** Repeats the drains with the other timings. If a workload then lacks pods, returns the first drain that causes it. */
  private static @Nullable Drain drainDuringChanges(Inquiry inquiry, Simulation drained, List<String> order) {
    var timings = new Timings(inquiry, Set.copyOf(order), drained);
    IntFunction<Optional<Timings.Harm>> harmOfFirst = count -> timings.harmOf(Set.copyOf(order.subList(0, count)), other -> {
      order.subList(0, count).forEach(node -> other.controlPlane().nodes().cordon(node, true));
      order.subList(0, count).forEach(node -> drain(node, other));
    });
    Optional<Timings.Harm> ofAll = order.isEmpty() ? Optional.empty() : harmOfFirst.apply(order.size());
    if (ofAll.isEmpty()) {
      return null;
    }
    Timings.Harm harm = ofAll.get();
    int safe = 0;
    int unsafe = order.size();
    while (unsafe - safe > 1) {
      int middle = (safe + unsafe) / 2;
      Optional<Timings.Harm> found = harmOfFirst.apply(middle);
      if (found.isPresent()) {
        harm = found.get();
        unsafe = middle;
      } else {
        safe = middle;
      }
    }
    String obstacle = "pods of " + TableReport.names(harm.workloads()) + " may " + PENDING
        + "it depends on when and where pods start, so ask again after the changes under way";
    return new Drain(order.get(unsafe - 1), false, List.of(obstacle));
  }

  private static void drain(String node, Simulation simulation) {
    simulation.controlPlane().nodes().drain(node);
    simulation.settle();
  }

  /** Cordons the nodes and drains them in their order. Returns the first drain that fails, if any. */
  private static @Nullable Drain drainAll(Inquiry inquiry, Simulation simulation, List<String> order) {
    for (String node : order) {
      if (simulation.world().cluster().node(node) == null) {
        throw inquiry.invalid("--drain " + node, "the input has no node of this name", "use the names that kubectl get nodes prints");
      }
      simulation.controlPlane().nodes().cordon(node, true);
    }
    List<Displacement> drained = new ArrayList<>();
    Map<String, Displacement> unproven = new LinkedHashMap<>();
    for (String node : order) {
      var displaced = new Displacement(simulation, Set.of(node), inquiry.problems());
      drain(node, simulation);
      drained.add(displaced);
      unproven.put(node, displaced);
      if (!gangWaitsFor(order.subList(drained.size(), order.size()), simulation, node, displaced)) {
        for (Map.Entry<String, Displacement> each : unproven.entrySet()) {
          List<String> obstacles = obstacles(inquiry, simulation, each.getKey(), each.getValue());
          if (!obstacles.isEmpty()) {
            return new Drain(each.getKey(), false, obstacles);
          }
        }
        unproven.clear();
        List<String> arrivals = podsLeftOn(order.subList(0, drained.size()), simulation);
        if (!arrivals.isEmpty()) {
          return new Drain(node, false, arrivals);
        }
      }
    }
    drained.forEach(displaced -> displaced.warnOfGangs(inquiry.problems()));
    return null;
  }

  /** Names the pods that are on drained nodes now. A pod that tolerates the cordon can arrive there during any later drain. */
  private static List<String> podsLeftOn(List<String> drained, Simulation simulation) {
    Set<String> names = Set.copyOf(drained);
    Map<String, List<String>> byNode = simulation.world().cluster().list(ResourceKind.PODS).stream()
        .filter(pod -> names.contains(PodStates.node(pod)) && PodStates.isActive(pod) && !Workloads.isNodeAgent(pod))
        .collect(Collectors.groupingBy(PodStates::node, TreeMap::new, Collectors.mapping(Workloads::key, Collectors.toList())));
    return byNode.entrySet().stream()
        .map(each -> TableReport.names(each.getValue()) + " would end on the drained node " + each.getKey() + ", despite its cordon")
        .toList();
  }

  /**
   * Returns whether a pod is pending while members of its gang run on nodes that are drained later. A gang that must be in one rack can
   * move to another only when its last member has left the first, so these drains are judged together.
   */
  private static boolean gangWaitsFor(List<String> later, Simulation simulation, String node, Displacement displacement) {
    SimulatedGangs gangs = simulation.world().gangs();
    Set<PodGroupState> waiting = gangs.of(simulation.controlPlane().history().pending()).keySet();
    if (waiting.isEmpty()) {
      return false;
    }
    Stream<Pod> running = simulation.world().cluster().list(ResourceKind.PODS).stream().filter(pod -> later.contains(PodStates.node(pod)));
    return drainOf(node, simulation).obstacles().isEmpty() && displacement.outcome().notReplaced().isEmpty()
        && gangs.of(running).keySet().stream().anyMatch(waiting::contains);
  }

  private static Drain drainOf(String node, Simulation simulation) {
    return simulation.controlPlane().nodes().drains().stream().filter(each -> each.node().equals(node)).findFirst().orElseThrow();
  }

  /** Returns why the pods of a drained node do not all run again. */
  private static List<String> obstacles(Inquiry inquiry, Simulation simulation, String node, Displacement displacement) {
    Displacement.Outcome displaced = displacement.outcome();
    Drain drain = drainOf(node, simulation);
    Map<String, List<String>> pods = new LinkedHashMap<>();
    Map<String, String> evictedFor = displaced.pending().isEmpty() ? Map.of() : displacement.evictedFor();
    Caveats.warnOfOtherSchedulers(displaced.pending(), simulation.world().schedulerNames(), inquiry.problems());
    for (PendingPod pod : inquiry.reasons(simulation, displaced.pending())) {
      String key = pod.namespace() + "/" + pod.pod();
      String winners = evictedFor.getOrDefault(key, "");
      String fate = winners.isEmpty() ? "would " + PENDING : "would be evicted for " + winners + " and then " + PENDING;
      String why = fate + pod.message().replaceFirst("\\. (pod group )?preemption: .*", "");
      pods.computeIfAbsent(why, _ -> new ArrayList<>()).add(key);
    }
    List<Pod> lost = displaced.notReplaced();
    List<Shortfall> shortfalls = lost.isEmpty() ? List.of() : simulation.controlPlane().shortfalls();
    lost.stream()
        .filter(pod -> drain.obstacles().isEmpty() || Owner.of(pod).isEmpty())
        .forEach(pod -> pods.computeIfAbsent(whyNotMoved(pod, simulation, shortfalls), why -> new ArrayList<>()).add(Workloads.key(pod)));
    Stream<String> ofPods = pods.entrySet().stream().map(group -> TableReport.names(group.getValue()) + " " + group.getKey());
    return Stream.concat(drain.obstacles().stream(), ofPods).toList();
  }

  private static String whyNotMoved(Pod pod, Simulation simulation, List<Shortfall> shortfalls) {
    Optional<Shortfall> blocked = shortfalls.stream().filter(each -> each.workload().equals(Workloads.subject(pod))).findFirst();
    if (blocked.isPresent()) {
      return blocked.get().reason();
    }
    if (Owner.of(pod).isEmpty()) {
      return "would be lost without a controller (kubectl drain needs --force)";
    }
    if (simulation.world().cluster().get(pod) != null) {
      return "would be on the node afterwards";
    }
    List<String> owners = simulation.controlPlane().owners(pod).toList();
    return "would not be replaced" + shortfalls.stream().filter(each -> owners.contains(each.workload())).findFirst()
        .map(each -> " (" + each.sentence() + ")").orElse("");
  }

  private DrainResult describe(Inquiry inquiry, List<String> order, ControllerReport report, Section volumes, boolean pending) {
    Map<String, Object> fields = ReportTree.map("drainable", order.size() == nodes.size(), "order", order);
    fields.putAll(report.tree());
    fields.putAll(volumes.fields());
    String which = order.isEmpty() ? "" : (order.size() == 1 ? ": " : ", in this order: ") + String.join(", ", order);
    String headline = order.size() + " of " + Plurals.count(nodes.size(), "node") + " can be drained" + which + ".";
    Map<String, List<String>> blocked = new LinkedHashMap<>();
    report.drains().forEach(drain -> blocked.put(drain.node(), drain.obstacles()));
    boolean blockedByPending = blocked.values().stream().flatMap(List::stream).anyMatch(obstacle -> obstacle.contains(PENDING));
    Rendering rendering = inquiry.render(headline, report.text() + volumes.text(), fields);
    return new Result(List.copyOf(order), Collections.unmodifiableMap(blocked), report.changes(), pending || blockedByPending,
        rendering);
  }

  private record Result(
      List<String> order, Map<String, List<String>> blocked, List<PodChange> changes, boolean leavesPodsPending, Rendering rendering)
      implements
        DrainResult,
        Rendering.Rendered {
    @Override
    public boolean isNo() {
      return !drainable();
    }

    @Override
    public String toString() {
      return rendering.toString();
    }
  }
}
