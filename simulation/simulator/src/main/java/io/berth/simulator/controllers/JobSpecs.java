package io.berth.simulator.controllers;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Objects;

/**
 * A Job's settings, with the defaults that an API server would have filled in. Pure.
 *
 * <p>Source: pkg/apis/batch/v1/defaults.go, v1.38.0-rc.0.
 */
final class JobSpecs {
  private JobSpecs() {}

  static boolean isIndexed(Job job) {
    return "Indexed".equals(job.getSpec().getCompletionMode());
  }

  /** Returns the number of an indexed Job's indexes. */
  static int indexes(Job job) {
    return Math.max(0, Objects.requireNonNullElse(job.getSpec().getCompletions(), parallelism(job)));
  }

  static int parallelism(Job job) {
    return Objects.requireNonNullElse(job.getSpec().getParallelism(), 1);
  }

  static boolean isSuspended(Job job) {
    return Objects.requireNonNullElse(job.getSpec().getSuspend(), false);
  }

  static boolean hasLimitPerIndex(Job job) {
    return isIndexed(job) && job.getSpec().getBackoffLimitPerIndex() != null;
  }
}
