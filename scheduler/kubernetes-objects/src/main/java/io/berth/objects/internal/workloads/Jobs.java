package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.util.List;
import java.util.Optional;

/**
 * The rules of a Job that both the scheduler and a simulation apply.
 *
 * <p>Source: pkg/apis/batch/v1/defaults.go and pkg/controller/job/job_controller.go, v1.38.0-rc.0.
 */
public final class Jobs {
  private static final int DEFAULT_BACKOFF_LIMIT = 6;

  private Jobs() {}

  /** Returns the number of failed pods that the Job survives. With a limit for each index, there is by default none for the whole Job. */
  public static int backoffLimit(JobSpec spec) {
    return requireNonNullElse(spec.getBackoffLimit(), spec.getBackoffLimitPerIndex() == null ? DEFAULT_BACKOFF_LIMIT : Integer.MAX_VALUE);
  }

  /** Returns whether a terminating pod is replaced only when it has ended. */
  public static boolean awaitsTermination(JobSpec spec) {
    return "Failed".equals(spec.getPodReplacementPolicy()) || spec.getPodFailurePolicy() != null;
  }

  /** Returns the Job's first condition that is true and has one of these types. */
  public static Optional<JobCondition> condition(Job job, String... types) {
    List<String> wanted = List.of(types);
    List<JobCondition> all = job.getStatus() == null ? List.of() : job.getStatus().getConditions();
    return all.stream().filter(each -> wanted.contains(String.valueOf(each.getType())) && "True".equals(each.getStatus())).findFirst();
  }

  /** Returns whether the object is a Job whose {@code spec.scheduling} asks for a gang. */
  public static boolean hasGangPolicy(HasMetadata object) {
    return object instanceof Job job && Optional.ofNullable(job.getSpec()).map(JobSpec::getScheduling)
        .map(scheduling -> scheduling.getSchedulingPolicy()).map(policy -> policy.getGang()).isPresent();
  }
}
