package io.berth.simulator.controllers;

import io.berth.objects.internal.workloads.Jobs;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicy;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicyRule;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How and why a Job ends. It gets a first condition when that is decided, and a final one when its last pod has terminated.
 *
 * <p>Source: pkg/controller/job (job_controller.go, success_policy.go), v1.38.0-rc.0.
 */
record JobEnd(boolean failed, @Nullable String reason, @Nullable String message) {
  private static final String FAILURE_TARGET = "FailureTarget";
  private static final String SUCCESS_CRITERIA_MET = "SuccessCriteriaMet";

  String firstCondition() {
    return failed ? FAILURE_TARGET : SUCCESS_CRITERIA_MET;
  }

  String finalCondition() {
    return failed ? "Failed" : "Complete";
  }

  static boolean isFinished(Job job) {
    return Jobs.condition(job, "Complete", "Failed").isPresent();
  }

  /**
   * Returns the Job's end, if it is decided. The first of several causes wins.
   *
   * @param overdue whether the Job's deadline has passed
   */
  static Optional<JobEnd> of(Job job, JobTally tally, List<Pod> pods, boolean overdue) {
    Optional<JobCondition> decided = Jobs.condition(job, SUCCESS_CRITERIA_MET).or(() -> Jobs.condition(job, FAILURE_TARGET));
    if (decided.isPresent()) {
      return decided.map(each -> new JobEnd(FAILURE_TARGET.equals(each.getType()), each.getReason(), each.getMessage()));
    }
    if (tally.fatalFailure() != null) {
      return failure("PodFailurePolicy", tally.fatalFailure());
    }
    if (tally.failures(job) > Jobs.backoffLimit(job.getSpec()) || hasRestartedTooOften(job, pods)) {
      return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit");
    }
    boolean complete = hasAllCompletions(job, tally) && (JobSpecs.isSuspended(job) || OwnedPods.active(pods).isEmpty());
    if (overdue && !complete) {
      return failure("DeadlineExceeded", "Job was active longer than specified deadline");
    }
    return byFailedIndexes(job, tally)
        .or(() -> bySuccessPolicy(job, tally))
        .or(() -> complete ? success("CompletionsReached", "Reached expected number of succeeded pods") : Optional.empty());
  }

  private static boolean hasRestartedTooOften(Job job, List<Pod> pods) {
    PodTemplateSpec template = job.getSpec().getTemplate();
    return template != null && template.getSpec() != null && "OnFailure".equals(template.getSpec().getRestartPolicy())
        && PodFailures.restarts(pods) >= Math.max(1, Jobs.backoffLimit(job.getSpec()));
  }

  private static boolean hasAllCompletions(Job job, JobTally tally) {
    Integer completions = job.getSpec().getCompletions();
    return completions == null ? tally.succeeded(job) > 0 : tally.succeeded(job) >= completions;
  }

  private static Optional<JobEnd> byFailedIndexes(Job job, JobTally tally) {
    int failed = tally.failedIndexes().cardinality();
    Integer most = job.getSpec().getMaxFailedIndexes();
    if (most != null && failed > most) {
      return failure("MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes");
    }
    boolean allEnded = failed > 0 && failed + tally.succeeded(job) >= JobSpecs.indexes(job);
    return allEnded ? failure("FailedIndexes", "Job has failed indexes") : Optional.empty();
  }

  private static Optional<JobEnd> bySuccessPolicy(Job job, JobTally tally) {
    SuccessPolicy policy = job.getSpec().getSuccessPolicy();
    List<SuccessPolicyRule> rules = policy == null || tally.completedIndexes().isEmpty() ? List.of() : policy.getRules();
    return IntStream.range(0, rules.size()).filter(i -> isMet(rules.get(i), tally.completedIndexes())).boxed().findFirst()
        .flatMap(i -> success("SuccessPolicy", "Matched rules at index " + i));
  }

  private static boolean isMet(SuccessPolicyRule rule, BitSet completed) {
    Integer count = rule.getSucceededCount();
    if (rule.getSucceededIndexes() == null) {
      return count != null && completed.cardinality() >= count;
    }
    BitSet listed = JobPods.parse(rule.getSucceededIndexes());
    long found = listed.stream().filter(completed::get).count();
    return found > 0 && (found == listed.cardinality() || (count != null && found >= count));
  }

  private static Optional<JobEnd> failure(String reason, @Nullable String message) {
    return Optional.of(new JobEnd(true, reason, message));
  }

  private static Optional<JobEnd> success(String reason, String message) {
    return Optional.of(new JobEnd(false, reason, message));
  }
}
