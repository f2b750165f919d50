package io.berth.opsche.solver.internal;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.Constraints;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.PodDevices.Demand;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.TopologyRule;
import io.berth.opsche.solver.Problem;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A problem in the format of {@code docs/schemas/opsche-problem.schema.json}. */
final class ProblemJson {
  private final ObjectNode root = JsonMapper.shared().createObjectNode();
  private final PlanSnapshot snapshot;
  private final Constraints constraints;
  private final Map<BitSet, Integer> nodeSets = new LinkedHashMap<>();
  private final Map<Demand, Integer> demands = new LinkedHashMap<>();

  private ProblemJson(PlanSnapshot snapshot) {
    this.snapshot = snapshot;
    this.constraints = new Constraints(snapshot);
  }

  static String write(Problem problem) {
    var json = new ProblemJson(problem.snapshot());
    json.root.put("version", 1).put("goal", problem.goal().name()).put("timeLimitMillis", problem.timeLimit().toMillis());
    json.root.put("maxMoves", problem.maxMoves());
    json.array("nodes", json.snapshot.nodes(), (node, out) -> node(node, problem.goal(), out));
    json.array("pods", json.snapshot.pods(), json::pod);
    ArrayNode sets = json.root.putArray("nodeSets");
    json.nodeSets.keySet().forEach(set -> set.stream().mapToObj(i -> json.snapshot.nodes().get(i).name()).forEach(sets.addArray()::add));
    json.array("deviceDemands", json.demands.keySet(), json::demand);
    json.array("rules", json.constraints.rules(), json::rule);
    json.root.putPOJO("budgets", json.snapshot.budgets());
    json.root.putPOJO("outageSets", json.snapshot.outageSets().stream().map(set -> set.stream().map(SnapshotPod::uid).toList()).toList());
    json.array("cuts", problem.cuts(),
        (cut, out) -> out.put("pod", cut.pod()).put("node", cut.node()).putPOJO("unlessGone", cut.unlessGone()));
    json.array("refusals", problem.refusals(), (refusal, out) -> out.putPOJO("pods", refusal.pods())
        .putPOJO("notMoved", refusal.notMoved()).putPOJO("notEvicted", refusal.notEvicted()).put("everywhere", refusal.everywhere()));
    return JsonMapper.shared().writeValueAsString(json.root) + "\n";
  }

  private <T> void array(String name, Collection<T> items, BiConsumer<T, ObjectNode> writer) {
    ArrayNode array = root.putArray(name);
    items.forEach(item -> writer.accept(item, array.addObject()));
  }

  private static void node(SnapshotNode node, Goal goal, ObjectNode out) {
    out.put("name", node.name()).put("usable", node.unusable() == null).put("wantedEmpty", goal.wantsEmpty(node));
    out.put("saving", goal.savingOf(node));
    out.putPOJO("labels", node.info().labels()).putPOJO("allocatable", amounts(node.allocatable())).putPOJO("freeDevices", node.devices());
    if (!node.counters().isEmpty()) {
      out.putPOJO("counters", node.counters());
    }
  }

  private void pod(SnapshotPod pod, ObjectNode out) {
    PodInfo info = pod.info();
    Pin pin = pod.pin();
    out.put("uid", pod.uid()).put("namespace", info.namespace()).put("name", info.name()).put("workload", ControllerRef.keyOf(info));
    out.put("priority", info.priority()).put("neverPreempts", pod.neverPreempts()).put("node", pod.isPending() ? null : pod.node());
    out.put("pin", pin == null ? null : pin.name()).put("budget", pod.budget()).put("moveCost", pod.moveCost());
    out.putPOJO("requests", amounts(pod.requests())).putPOJO("holds", amounts(pod.isPending() ? Resources.EMPTY : pod.holds()));
    out.put("nodeSet", nodeSets.computeIfAbsent(pin == null ? constraints.allowedNodes(pod) : new BitSet(), set -> nodeSets.size()));
    out.putPOJO("heldDevices", pod.devices().held());
    ArrayNode indexes = out.putArray("deviceDemands");
    pod.devices().demands().forEach(demand -> indexes.add(demands.computeIfAbsent(demand, absent -> demands.size())));
  }

  private void demand(Demand demand, ObjectNode out) {
    ObjectNode shares = out.put("count", demand.count()).putObject("shares");
    snapshot.nodes().stream()
        .flatMap(node -> node.devices().keySet().stream())
        .filter(device -> demand.share(device) != Demand.UNSUITABLE)
        .forEach(device -> shares.put(device.toString(), demand.share(device)));
  }

  private void rule(TopologyRule rule, ObjectNode out) {
    out.put("kind", rule.kind().name().toLowerCase(Locale.ROOT)).put("maxSkew", rule.maxSkew()).put("minDomains", rule.minDomains());
    out.putPOJO("subjects", rule.subjects().toArray()).putPOJO("members", rule.members().toArray());
    out.putPOJO("domains", IntStream.range(0, snapshot.nodes().size()).map(rule::domain).toArray());
  }

  private static Map<String, BigInteger> amounts(Resources resources) {
    Map<String, BigInteger> amounts = new TreeMap<>();
    resources.names().forEach(name -> amounts.put(name.name(), resources.getExact(name)));
    return amounts;
  }
}
