package io.berth.conformance;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Plays stories of a Job's pods to the simulated Job controller. At the end of each second, the active pods and the Job's status must be
 * those of upstream's controller. A story ends at its first difference.
 */
final class JobsSuite implements Suite {
  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return List.of();
  }

  @Override
  public Verdict run(Case one) {
    JsonNode steps = one.input().path("steps");
    var run = new JobRun(KubeObjects.read(one.input().path("job"), Job.class), Instant.parse(one.input().path("start").asString()));
    JsonNode expected = KubeObjects.object();
    int next = 0;
    for (int second = 0; second < one.input().path("seconds").asInt(); second++) {
      JsonNode change = one.expected().get(Integer.toString(second));
      if (change != null) {
        expected = change;
      } else if (steps.path(next).path("at").asInt(-1) != second && run.restsThrough(second)) {
        continue;
      }
      run.advanceToMiddleOf(second);
      String at = second + ".";
      for (; steps.path(next).path("at").asInt(-1) == second; next++) {
        if (!run.take(steps.get(next))) {
          return Verdict.of(List.of(new Mismatch(at + "pods." + steps.get(next).path("pod").asString(), "a pod", Mismatch.ABSENT)));
        }
      }
      List<Mismatch> mismatches = JsonDiff.between(expected, run.stateAtEndOf(second));
      if (!mismatches.isEmpty()) {
        return Verdict.of(mismatches.stream().map(each -> new Mismatch(at + each.where(), each.expected(), each.actual())).toList());
      }
    }
    return new Verdict.Passed();
  }
}
