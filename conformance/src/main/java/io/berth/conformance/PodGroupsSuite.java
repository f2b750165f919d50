package io.berth.conformance;

import io.berth.framework.FeatureGates;
import io.berth.profile.DefaultProfile;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Plays scripts with upstream's pod groups, and compares after each step the bindings, evictions, nominations and the groups' conditions.
 * Cycles are not compared: upstream retries a failed group by backoff, and Berth after an event. A script that differs passes only if one
 * of three checks explains its first difference.
 */
final class PodGroupsSuite implements Suite {
  private static final FeatureGates GATES = FeatureGates.defaults().with(FeatureGates.GENERIC_WORKLOAD, true)
      .with(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true).with(FeatureGates.COMPOSITE_POD_GROUP, true);
  /** A step without changes that outlasts a pod's backoff. All steps together stay below the queue's periodic flush. */
  private static final JsonNode PAUSE = KubeObjects.object().put("advance", 11);

  private static final String AGREE = "agree in every step";
  private static final String GREEDY_MISS = "agree until Berth places a group that upstream's greedy pass misses";
  private static final String AWAITS = "agree until upstream gives a member the room that Berth holds for its sibling";
  private static final String ALONE = "differ because the only pending member of a group preempts as a single pod";

  private final Map<String, Integer> counts = new TreeMap<>();

  /** One of the outcomes above, or else the mismatches of the first step that differs. */
  private record Comparison(String outcome, List<Mismatch> mismatches) {}

  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return HeaderCheck.of(header, GATES);
  }

  @Override
  public Verdict run(Case one) {
    JsonNode steps = one.input().path("steps");
    JsonNode recorded = one.expected().path("steps");
    Comparison comparison = compare(steps, recorded);
    if (!comparison.mismatches.isEmpty() && recorded.valueStream().anyMatch(step -> step.findValues("nominated").size() == 1)
        && compare(inOneDomain(steps), recorded).mismatches.isEmpty()) {
      comparison = new Comparison(ALONE, List.of());
    }
    if (comparison.mismatches.isEmpty()) {
      counts.merge((one.tree().path("preempts").asBoolean(false) ? "with" : "without") + " preemption " + comparison.outcome, 1,
          Integer::sum);
    }
    return Verdict.of(comparison.mismatches);
  }

  /** Stops at the first step that differs: the later steps were fitted to upstream's decisions. */
  private static Comparison compare(JsonNode steps, JsonNode recorded) {
    Set<String> boundFromTheStart = new HashSet<>();
    try (var run = new ScriptRun(DefaultProfile.profile(), GATES)) {
      for (int i = 0; i < steps.size(); i++) {
        ObjectNode actual = play(run, steps.path(i));
        if (i == 0) { // no pod is pending yet, so upstream has written no condition
          boundFromTheStart.addAll(actual.path("groups").propertyNames());
          boundFromTheStart.removeAll(recorded.path(0).path("groups").propertyNames());
        }
        List<Mismatch> mismatches =
            JsonDiff.between(decisions(i, recorded.path(i), boundFromTheStart), decisions(i, actual, boundFromTheStart));
        if (mismatches.isEmpty()) {
          continue;
        }
        if (isListed(recorded.path(i).path("greedyMiss"), actual.path("pods"))) {
          return new Comparison(GREEDY_MISS, List.of());
        }
        return waitingIsEnough(run, recorded, i, actual) ? new Comparison(AWAITS, List.of()) : new Comparison("", mismatches);
      }
    }
    return new Comparison(AGREE, List.of());
  }

  private static ObjectNode play(ScriptRun run, JsonNode step) {
    ObjectNode result = run.step(step);
    ObjectNode later = run.step(PAUSE);
    later.path("evicted").forEach(result.withArrayProperty("evicted")::add);
    return result.set("pods", later.path("pods")).set("groups", run.groups());
  }

  private static JsonNode decisions(int index, JsonNode step, Set<String> ignoredGroups) {
    ObjectNode decisions = step.deepCopy().asObject().retain("pods", "groups");
    decisions.withObjectProperty("groups").remove(ignoredGroups);
    decisions.set("evicted", KubeObjects.strings(step.path("evicted").valueStream().map(JsonNode::asString).sorted().toList()));
    decisions.path("pods").forEach(pod -> pod.asObject().retain("node", "terminating", "nominated"));
    return KubeObjects.object().set("step " + index, decisions);
  }

  /** Returns whether the members are bound, or else nominated, as in one of the assignments of the oracle's exhaustive search. */
  private static boolean isListed(JsonNode miss, JsonNode pods) {
    List<JsonNode> members = miss.path("pods").valueStream().map(name -> pods.path(name.asString())).toList();
    String field = members.stream().anyMatch(pod -> pod.has("node")) ? "node" : "nominated";
    JsonNode nodes = KubeObjects.strings(members.stream().map(pod -> pod.path(field).asString("")).toList());
    return miss.path("assignments").valueStream().anyMatch(nodes::equals);
  }

  /**
   * Returns whether upstream binds a pod to the nominated node of another one that stays pending, whereas Berth binds every nominated
   * member to its own node, without further evictions, once the victims are gone.
   */
  private static boolean waitingIsEnough(ScriptRun run, JsonNode recorded, int index, JsonNode actual) {
    Map<String, JsonNode> nominated = values(recorded.path(index - 1), "nominated");
    Map<String, JsonNode> bound = values(recorded.path(index), "node");
    bound.keySet().removeAll(values(recorded.path(index - 1), "node").keySet());
    List<JsonNode> held = nominated.entrySet().stream().filter(pod -> !bound.containsKey(pod.getKey())).map(Map.Entry::getValue).toList();
    if (!actual.path("evicted").isEmpty()
        || bound.entrySet().stream()
            .noneMatch(pod -> held.contains(pod.getValue()) && !pod.getValue().equals(nominated.get(pod.getKey())))) {
      return false;
    }
    ObjectNode removal = KubeObjects.object();
    for (String pod : values(actual, "terminating").keySet()) {
      String[] key = pod.split("/", 2);
      removal.withArrayProperty("changes").addObject().put("remove", true)
          .putObject("of").put("kind", "Pod").put("namespace", key[0]).put("name", key[1]);
    }
    JsonNode end = play(run, removal);
    return end.path("evicted").isEmpty() && values(end, "node").entrySet().containsAll(nominated.entrySet());
  }

  /** Returns a field of the step's pods that have it, by pod. */
  private static Map<String, JsonNode> values(JsonNode step, String field) {
    return step.path("pods").propertyStream().filter(pod -> pod.getValue().has(field))
        .collect(Collectors.toMap(Map.Entry::getKey, pod -> pod.getValue().path(field), (a, b) -> a, TreeMap::new));
  }

  /** Gives each root a topology key whose one domain has all nodes. That restricts nothing, but no member is then scheduled alone. */
  private static JsonNode inOneDomain(JsonNode steps) {
    JsonNode copy = steps.deepCopy();
    for (JsonNode group : copy.findParents("schedulingPolicy")) {
      if (group.has("priority") && !group.has("parentCompositePodGroupName") && !group.has("schedulingConstraints")) {
        group.asObject().putObject("schedulingConstraints").putArray("topology").addObject().put("key", "all");
      }
    }
    return copy;
  }

  @Override
  public List<String> remarks() {
    return counts.entrySet().stream().map(count -> count.getValue() + " scripts " + count.getKey()).toList();
  }
}
