package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.ObjectBounds;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The part of a Job that the scheduler reads.
 *
 * @param goesOn whether the Job wants pods: it has not finished, and is neither suspended nor being deleted
 * @param missing the number of pods that its controller has yet to create
 * @param failedIndexes the indexes that get no further pod, such as {@code 1,3-5}; or the empty string
 * @param start when the Job's controller started or resumed it, as the API writes it; or the empty string
 * @param deadline when the Job's {@code activeDeadlineSeconds} are over, or {@link Instant#MAX}
 * @param awaitsTermination whether a deleted pod is judged by its final phase; otherwise it counts as failed, and is replaced at once
 * @param hasRetriesLeft whether its backoff limit allows a further failure
 * @param failsWithNextLoss whether one more lost pod can fail the Job
 * @param ignoresDisruptions whether a pod that is evicted or preempted does not count as failed
 */
public record JobState(boolean goesOn, int missing, int active, int succeeded, int failed, String failedIndexes, String start,
    Instant deadline, boolean awaitsTermination, boolean hasRetriesLeft, boolean failsWithNextLoss, boolean ignoresDisruptions) {
  /** For SIGKILL and SIGTERM. */
  private static final List<Integer> EXIT_CODES_OF_KILLED_PODS = List.of(137, 143);
  private static final List<String> MILDEST_FIRST = List.of("Ignore", "Count", "FailIndex", "FailJob");
  private static final Pattern INTERVAL = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

  /** Reads a Job. One that its controller has not started lacks no pod. Source: pkg/controller/job (manageJob), v1.38.0-rc.0. */
  public static JobState of(Job job) {
    JobSpec spec = requireNonNullElseGet(job.getSpec(), JobSpec::new);
    JobStatus status = requireNonNullElseGet(job.getStatus(), JobStatus::new);
    String failedIndexes = requireNonNullElse(status.getFailedIndexes(), "");
    int succeeded = orZero(status.getSucceeded());
    int parallelism = requireNonNullElse(spec.getParallelism(), 1);
    int wanted = spec.getCompletions() == null
        ? Math.min(parallelism, succeeded > 0 ? orZero(status.getActive()) : parallelism)
        : Math.min(parallelism, spec.getCompletions() - succeeded - count(failedIndexes));
    boolean suspended = Objects.equals(spec.getSuspend(), true);
    boolean ended = Jobs.condition(job, "Complete", "Failed", "FailureTarget", "SuccessCriteriaMet").isPresent();
    boolean goesOn = wanted > 0 && !suspended && !ended && !job.isMarkedForDeletion();
    boolean awaitsTermination = Jobs.awaitsTermination(spec);
    int present = orZero(status.getActive()) + (awaitsTermination ? orZero(status.getTerminating()) : 0);
    boolean hasRetriesLeft = hasRetriesLeft(spec, orZero(status.getFailed()));
    return new JobState(goesOn, goesOn && status.getStartTime() != null ? Math.max(0, wanted - present) : 0,
        orZero(status.getActive()), succeeded, orZero(status.getFailed()), failedIndexes, requireNonNullElse(status.getStartTime(), ""),
        suspended ? Instant.MAX : deadline(status, spec.getActiveDeadlineSeconds()), awaitsTermination,
        hasRetriesLeft, !hasRetriesLeft || mayFailByRule(spec), actionOnDisruption(spec).equals("Ignore"));
  }

  /** Returns the worst action that the Job's failure policy may take for an evicted or preempted pod. The first matching rule decides. */
  public static String actionOnDisruption(JobSpec spec) {
    List<PodFailurePolicyRule> rules = spec.getPodFailurePolicy() == null ? List.of() : spec.getPodFailurePolicy().getRules();
    String certain = rules.stream().filter(JobState::matchesDisruption).map(JobState::actionOf).findFirst().orElse("Count");
    return rules.stream().takeWhile(rule -> !matchesDisruption(rule)).filter(JobState::mayMatchKilledPod).map(JobState::actionOf)
        .reduce(certain, BinaryOperator.maxBy(Comparator.comparingInt(MILDEST_FIRST::indexOf)));
  }

  private static String actionOf(PodFailurePolicyRule rule) {
    return requireNonNullElse(rule.getAction(), "Count");
  }

  private static boolean matchesDisruption(PodFailurePolicyRule rule) {
    return rule.getOnPodConditions().stream().anyMatch(
        condition -> "DisruptionTarget".equals(condition.getType()) && requireNonNullElse(condition.getStatus(), "True").equals("True"));
  }

  /** The exit code cannot be foreseen. */
  private static boolean mayMatchKilledPod(PodFailurePolicyRule rule) {
    PodFailurePolicyOnExitCodesRequirement codes = rule.getOnExitCodes();
    return codes != null
        && EXIT_CODES_OF_KILLED_PODS.stream().anyMatch(code -> codes.getValues().contains(code) == "In".equals(codes.getOperator()));
  }

  /** Returns whether the pod's index gets no further pod. */
  public boolean hasGivenUpOn(PodInfo pod) {
    Map<String, String> annotations = requireNonNullElse(pod.pod().getMetadata().getAnnotations(), Map.of());
    Matcher own = INTERVAL.matcher(annotations.getOrDefault(AnnotationKeys.COMPLETION_INDEX, ""));
    if (!own.matches()) {
      return false;
    }
    int index = Integer.parseInt(own.group(1));
    return INTERVAL.matcher(failedIndexes).results().anyMatch(
        it -> Integer.parseInt(it.group(1)) <= index && index <= Integer.parseInt(requireNonNullElse(it.group(2), it.group(1))));
  }

  private static boolean mayFailByRule(JobSpec spec) {
    return spec.getPodFailurePolicy() != null
        && spec.getPodFailurePolicy().getRules().stream().anyMatch(rule -> "FailJob".equals(rule.getAction()));
  }

  private static boolean hasRetriesLeft(JobSpec spec, int failed) {
    return failed < Jobs.backoffLimit(spec) && !Objects.equals(spec.getBackoffLimitPerIndex(), 0);
  }

  private static int orZero(@Nullable Integer count) {
    return requireNonNullElse(count, 0);
  }

  private static int count(String indexes) {
    return INTERVAL.matcher(indexes).results()
        .mapToInt(it -> it.group(2) == null ? 1 : Integer.parseInt(it.group(2)) - Integer.parseInt(it.group(1)) + 1).sum();
  }

  /** The start time is set anew when a suspended Job resumes. */
  private static Instant deadline(JobStatus status, @Nullable Long seconds) {
    return seconds == null || ObjectBounds.isEndless(seconds)
        ? Instant.MAX
        : Timestamps.parse(status.getStartTime()).map(start -> start.plusSeconds(Math.max(0, seconds))).orElse(Instant.MAX);
  }
}
