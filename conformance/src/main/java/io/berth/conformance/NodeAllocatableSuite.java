package io.berth.conformance;

import io.berth.framework.FeatureGates;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.resource.ExactQuantity;
import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Explanation;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Plays scripts with the gate {@code DRANodeAllocatableResources} on. After each step it compares the first cycle's statuses and scores, the
 * victims, nominations and bindings, and what the pods' statuses say that their claims take.
 *
 * <p>The order of cycles shows whom the hints wake. It is compared until the first nomination, whose end wakes such pods only in Berth.
 */
final class NodeAllocatableSuite implements Suite {
  private static final FeatureGates GATES = FeatureGates.defaults().with(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES, true);

  private int withOtherAttempts;

  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return HeaderCheck.of(header, GATES);
  }

  @Override
  public Verdict run(Case one) {
    ObjectNode expected = KubeObjects.object();
    ObjectNode actual = KubeObjects.object();
    boolean hasNominated = false;
    boolean hasOtherAttempts = false;
    try (var run = new ScriptRun(DefaultProfile.profile(), GATES)) {
      JsonNode steps = one.input().path("steps");
      for (int i = 0; i < steps.size(); i++) {
        JsonNode upstream = one.expected().path("steps").path(i);
        JsonNode berth = play(run, steps.path(i), upstream.at("/first/pod").asString(""));
        hasNominated |= upstream.path("pods").findValue("nominated") != null;
        hasOtherAttempts |= hasNominated && !upstream.path("cycles").equals(berth.path("cycles"));
        expected.set("step " + i, comparable(upstream, hasOtherAttempts));
        actual.set("step " + i, comparable(berth, hasOtherAttempts));
      }
    }
    withOtherAttempts += hasOtherAttempts ? 1 : 0;
    return Verdict.of(JsonDiff.between(expected, actual));
  }

  private static JsonNode play(ScriptRun run, JsonNode step, String firstPod) {
    ObjectNode first = KubeObjects.object();
    ObjectNode result = run.step(step, scheduler -> {
      if (!firstPod.isEmpty()) {
        describe(scheduler.explain(firstPod), first.put("pod", firstPod));
      }
    });
    result.set("extra", run.podStatuses(ExtraResources.FIELD));
    return first.isEmpty() ? result : result.set("first", first);
  }

  private static void describe(Explanation explanation, ObjectNode first) {
    ObjectNode filter = first.putObject("filter");
    ObjectNode scores = first.putObject("scores");
    boolean isRanked = explanation.nodes().stream().filter(Explanation.NodeExplanation::fits).count() > 1;
    for (Explanation.NodeExplanation node : explanation.nodes()) {
      node.verdicts().stream().map(Explanation.Verdict::status).filter(status -> !status.isSuccess() && !status.isSkip()).findFirst()
          .ifPresent(status -> filter.set(node.nodeName(), Statuses.tree(status)));
      node.scores().stream().filter(score -> isRanked && node.fits() && score.plugin().startsWith("NodeResources"))
          .forEach(score -> scores.withObjectProperty(node.nodeName()).put(score.plugin(), score.weighted()));
    }
  }

  private static JsonNode comparable(JsonNode step, boolean withoutAttempts) {
    ObjectNode copy = step.deepCopy().asObject();
    if (withoutAttempts) {
      copy.remove("cycles");
      copy.path("pods").forEach(pod -> pod.asObject().retain("node", "terminating", "nominated"));
    }
    copy.path("extra").forEach(entries -> entries.forEach(entry -> {
      inThousandths(entry.path("requests"));
      inThousandths(entry.path("limits"));
    }));
    return copy;
  }

  /** The notation of a sum depends on the order of its terms, which upstream takes from a map. */
  private static void inThousandths(JsonNode amounts) {
    if (amounts instanceof ObjectNode list) {
      List.copyOf(list.propertyNames()).forEach(name -> list.put(name, ExactQuantity.parse(list.path(name).asString()).milliValueCeil()));
    }
  }

  @Override
  public List<String> remarks() {
    return List.of(withOtherAttempts + " scripts reach the same decisions with other attempts, after a nomination");
  }
}
