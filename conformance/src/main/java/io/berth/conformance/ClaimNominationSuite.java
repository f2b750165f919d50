package io.berth.conformance;

import io.berth.dynamicresources.DynamicResources;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Plays scripts with the gate {@code DRAPreemption} on, and compares the decisions after each step: evictions, nominations, bindings,
 * and the pools and consumers of each claim. Messages are compared as long as both schedulers have run the same cycles.
 *
 * <p>Berth gives a preemptor its held device, and may serve it earlier. Later decisions can depend on that, so a script that differs is
 * played again with {@link UpstreamChoices}, and must then agree in every step, or up to one that {@link SettlingCounters} explains.
 */
final class ClaimNominationSuite implements Suite {

  private static final FeatureGates GATES = FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, true);

  private int replayed;
  private int servedEarlier;
  private int otherCycles;

  private record Comparison(List<Mismatch> mismatches, boolean sameCycles, boolean servedEarlier) {}

  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return HeaderCheck.of(header, GATES);
  }

  @Override
  public Verdict run(Case one) {
    Comparison comparison = compare(one, DefaultProfile.profile());
    if (comparison.mismatches.isEmpty()) {
      otherCycles += comparison.sameCycles ? 0 : 1;
      return new Verdict.Passed();
    }
    if (one.tree().path("alphaLimit").asBoolean(false)) {
      return new Verdict.LeftOut("marked alphaLimit; Berth preempts for named claims and shares, as KEP-5690 specifies");
    }
    Profile profile = DefaultProfile.profile().toBuilder().replace(DynamicResources.NAME, UpstreamChoices::plugin).build();
    Comparison masked = compare(one, profile);
    replayed += masked.mismatches.isEmpty() ? 1 : 0;
    servedEarlier += masked.servedEarlier ? 1 : 0;
    return masked.servedEarlier ? new Verdict.Passed() : Verdict.of(masked.mismatches);
  }

  /** Stops at the first step that differs: the later steps were fitted to upstream's decisions. */
  private static Comparison compare(Case one, Profile profile) {
    boolean sameCycles = true;
    try (var run = new ScriptRun(profile, GATES)) {
      JsonNode steps = one.input().path("steps");
      boolean counters = steps.findValue("sharedCounters") != null;
      for (int i = 0; i < steps.size(); i++) {
        JsonNode expected = one.expected().path("steps").path(i);
        JsonNode actual = run.step(steps.path(i)).set("claims", run.claims()).set("messages", run.messages());
        sameCycles &= expected.path("cycles").equals(actual.path("cycles"));
        List<Mismatch> mismatches =
            JsonDiff.between(decisions(i, expected, sameCycles, counters), decisions(i, actual, sameCycles, counters));
        if (!mismatches.isEmpty()) {
          return new Comparison(mismatches, sameCycles, SettlingCounters.servedEarlier(steps, expected, actual));
        }
      }
    }
    return new Comparison(List.of(), sameCycles, false);
  }

  private static JsonNode decisions(int index, JsonNode step, boolean withMessages, boolean counters) {
    ObjectNode decisions = step.deepCopy().asObject().retain("evicted", "pods", "claims");
    decisions.path("pods").forEach(pod -> pod.asObject().retain("node", "terminating", "nominated", "binding"));
    for (JsonNode claim : decisions.path("claims")) {
      List<String> pools = claim.path("devices").valueStream().map(id -> id.asString().replaceFirst("/[^/]*$", "")).sorted().toList();
      claim.asObject().retain("reservedFor").put("pools", pools.toString());
    }
    if (withMessages) {
      // The two schedulers skip different hopeless nodes, so they word a failed preemption differently.
      // Where it counts counters twice, upstream also lists the terminating victims of other preemptors.
      String vague = "(preemption: 0/\\d+ nodes" + (counters ? "|, preempting " : "") + ").*";
      step.path("messages")
          .forEachEntry((pod, text) -> decisions.withObjectProperty("messages").put(pod, text.asString().replaceFirst(vague, "$1")));
    }
    return KubeObjects.object().set("step " + index, decisions);
  }

  @Override
  public List<String> remarks() {
    return List.of(
        otherCycles + " scripts reach the same decisions with other attempts",
        replayed + " scripts differ only because a preemptor gets its held device or is retried earlier",
        servedEarlier + " scripts agree until a second preemptor on a partitioned device is served earlier, and are not compared further");
  }
}
