package io.berth.conformance;

import io.berth.simulator.VirtualTime;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;

/**
 * Plays stories of a workload's pods to the simulated controllers. At the end of each second, the state must be that of upstream's
 * controllers. A story ends at its first difference.
 */
final class ControllerSuite implements Suite {
  private final BiFunction<JsonNode, VirtualTime, Run> runs;

  /** The simulated controllers in one story. The story plays the scheduler and the kubelets. */
  interface Run {
    /** Takes the step, or returns false if its pod does not exist. */
    boolean take(JsonNode step);

    JsonNode state();
  }

  /** The function gets a story's input, in the middle of its second 0. */
  ControllerSuite(BiFunction<JsonNode, VirtualTime, Run> runs) {
    this.runs = runs;
  }

  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return List.of();
  }

  @Override
  public Verdict run(Case one) {
    JsonNode steps = one.input().path("steps");
    Instant start = Instant.parse(one.input().path("start").asString());
    VirtualTime time = VirtualTime.startingAt(start.plusMillis(500));
    Run run = runs.apply(one.input(), time);
    JsonNode expected = KubeObjects.object();
    int next = 0;
    for (int second = 0; second < one.input().path("seconds").asInt(); second++) {
      JsonNode change = one.expected().get(Integer.toString(second));
      if (change != null) {
        expected = change;
      } else if (steps.path(next).path("at").asInt(-1) != second
          && time.nextEvent().filter(start.plusSeconds(second + 1L)::isAfter).isEmpty()) {
        continue;
      }
      time.runUntil(start.plusSeconds(second).plusMillis(500));
      String at = second + ".";
      for (; steps.path(next).path("at").asInt(-1) == second; next++) {
        if (!run.take(steps.get(next))) {
          return Verdict.of(List.of(new Mismatch(at + "pods." + steps.get(next).path("pod").asString(), "a pod", Mismatch.ABSENT)));
        }
      }
      time.runUntil(start.plusSeconds(second).plusMillis(900));
      List<Mismatch> mismatches = JsonDiff.between(expected, run.state());
      if (!mismatches.isEmpty()) {
        return Verdict.of(mismatches.stream().map(each -> new Mismatch(at + each.where(), each.expected(), each.actual())).toList());
      }
    }
    return new Verdict.Passed();
  }
}
