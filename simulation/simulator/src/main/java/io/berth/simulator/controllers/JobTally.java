package io.berth.simulator.controllers;

import io.berth.objects.internal.PodPhases;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The successes and failures of one Job's pods, and the backoff that follows from them.
 *
 * <p>Upstream keeps each pod by a finalizer until it has counted the pod. The tally stands in for that finalizer: it <em>tracks</em> a pod,
 * also after its deletion, until it <em>releases</em> it. With {@code backoffLimitPerIndex}, the last failed pod of an index is tracked
 * until it has a replacement, because its annotations have the failures of that index.
 *
 * <p>Source: pkg/controller/job (job_controller.go, backoff_utils.go, indexed_job_utils.go), v1.38.0-rc.0.
 */
final class JobTally {
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(10);
  private static final Duration LAST_BACKOFF = Duration.ofMinutes(10);

  private final BitSet completedIndexes;
  private final BitSet failedIndexes;
  /** The UIDs of the existing pods that are no longer tracked. */
  private final Set<String> released = new HashSet<>();
  /** The tracked pods that no longer exist, by UID. */
  private final Map<String, Pod> deleted = new LinkedHashMap<>();
  /** When the end of each tracked pod was first seen, by UID. */
  private final Map<String, Instant> seenEnded = new HashMap<>();
  private final Map<Integer, Pod> awaitingReplacement = new HashMap<>();
  private boolean first = true;
  private int succeeded;
  private int failed;
  private int failuresInARow;
  private Instant lastFailure = Instant.EPOCH;
  private @Nullable String fatalFailure;

  JobTally(Job job) {
    JobStatus status = job.getStatus();
    completedIndexes = JobPods.parse(status == null ? null : status.getCompletedIndexes());
    failedIndexes = JobPods.parse(status == null ? null : status.getFailedIndexes());
  }

  /** Counts the pods that have ended since the last call. Those that had ended at the first call are part of what the status says. */
  void count(Job job, List<Pod> pods, Instant now) {
    if (first && JobSpecs.isSuspended(job)) {
      pods.stream().filter(PodRules::isTerminating).forEach(this::release);
    }
    List<Pod> ended = tracked(pods).filter(pod -> hasSucceeded(pod) || PodFailures.hasFailed(job, pod)).toList();
    ended.forEach(pod -> seenEnded.putIfAbsent(uid(pod), first ? Instant.EPOCH : now));
    // Failures come first within a second, so that a success at the same time ends the backoff.
    List<Pod> inOrder = ended.stream().sorted(Comparator.comparing(this::endOf).thenComparing(JobTally::hasSucceeded)).toList();
    List<Pod> failures = new ArrayList<>();
    for (Pod pod : inOrder) {
      if (!JobPods.isNeeded(job, pod)) {
        release(pod);
      } else if (hasSucceeded(pod)) {
        countSuccess(pod);
      } else {
        noteFailure(job, pod, now);
        failures.add(pod);
      }
    }
    findAwaitingReplacement(job, pods, failures);
    failures.stream().filter(pod -> !isAwaitingReplacement(pod)).forEach(pod -> countFailure(job, pod));
    if (first && job.getStatus() != null) {
      addStatus(job.getStatus());
    }
    first = false;
  }

  private Stream<Pod> tracked(List<Pod> pods) {
    return Stream.concat(pods.stream().filter(pod -> !released.contains(uid(pod))), deleted.values().stream());
  }

  private void countSuccess(Pod pod) {
    succeeded++;
    failuresInARow = 0;
    JobPods.index(pod).ifPresent(completedIndexes::set);
    release(pod);
  }

  /** A failure that the policy ignores counts towards no limit, but it does count for the backoff. */
  private void noteFailure(Job job, Pod pod, Instant now) {
    failuresInARow++;
    lastFailure = endOf(pod).isAfter(now) ? now : endOf(pod);
    PodFailures.Verdict verdict = PodFailures.judge(job, pod);
    if (fatalFailure == null && verdict.failsJob()) {
      fatalFailure = verdict.message();
    }
    if (JobSpecs.hasLimitPerIndex(job)
        && (verdict.failsIndex() || (verdict.counts() && JobPods.failuresBefore(pod) >= job.getSpec().getBackoffLimitPerIndex()))) {
      JobPods.index(pod).ifPresent(failedIndexes::set);
    }
  }

  private void findAwaitingReplacement(Job job, List<Pod> pods, List<Pod> failures) {
    awaitingReplacement.clear();
    if (JobSpecs.hasLimitPerIndex(job) && !failures.isEmpty()) {
      BitSet taken = endedIndexes();
      OwnedPods.active(pods).forEach(pod -> JobPods.index(pod).ifPresent(taken::set));
      for (Pod pod : failures) {
        JobPods.index(pod).stream().filter(index -> !taken.get(index)).forEach(index -> awaitingReplacement.merge(index, pod,
            (earlier, later) -> JobPods.attemptsBefore(later) >= JobPods.attemptsBefore(earlier) ? later : earlier));
      }
    }
  }

  private boolean isAwaitingReplacement(Pod pod) {
    Pod last = awaitingReplacement.get(JobPods.index(pod).orElse(-1));
    return last != null && uid(last).equals(uid(pod));
  }

  private void countFailure(Job job, Pod pod) {
    failed += PodFailures.judge(job, pod).counts() ? 1 : 0;
    release(pod);
  }

  /** The status also counts pods that are gone. If none has succeeded, all of those failures are in a row. */
  private void addStatus(JobStatus status) {
    succeeded = Math.max(succeeded, Objects.requireNonNullElse(status.getSucceeded(), 0));
    failed = Math.max(failed, Objects.requireNonNullElse(status.getFailed(), 0));
    if (succeeded == 0) {
      failuresInARow = Math.max(failuresInARow, failed);
    }
  }

  /** Releases all pods of a Job that is ending. If the Job fails, those that are still running count as failed. */
  void close(Job job, List<Pod> pods, boolean failing) {
    for (Pod pod : tracked(pods).toList()) {
      if (failing || PodFailures.hasFailed(job, pod)) {
        countFailure(job, pod);
      } else {
        release(pod);
      }
    }
    awaitingReplacement.clear();
  }

  /** Notes that the pod no longer exists. */
  void deleted(Pod pod, Instant now) {
    if (!released.remove(uid(pod))) {
      deleted.put(uid(pod), PodFailures.afterRemoval(pod, now));
    }
  }

  /** Stops tracking the pod. However it ends, it changes no count. */
  void release(Pod pod) {
    seenEnded.remove(uid(pod));
    if (deleted.remove(uid(pod)) == null) {
      released.add(uid(pod));
    }
  }

  /** Returns when the Job's next pod may be created, unless it has a limit per index. */
  Instant backoffEnd() {
    return backoffEnd(failuresInARow, lastFailure);
  }

  /** Returns when the next pod of this index may be created, if the Job has a limit per index. */
  Instant backoffEnd(int index) {
    Pod last = awaitingReplacement.get(index);
    return last == null ? Instant.EPOCH : backoffEnd(JobPods.attemptsBefore(last) + 1, endOf(last));
  }

  private static Instant backoffEnd(int failures, Instant last) {
    if (failures == 0) {
      return Instant.EPOCH;
    }
    Duration wait = FIRST_BACKOFF.multipliedBy(1L << Math.min(20, failures - 1));
    return last.plus(wait.compareTo(LAST_BACKOFF) > 0 ? LAST_BACKOFF : wait);
  }

  private Instant endOf(Pod pod) {
    return PodFailures.finishTime(pod).orElseGet(() -> seenEnded.getOrDefault(uid(pod), Instant.EPOCH));
  }

  /** Returns the failed pod that the next pod of this index replaces, if the Job has a limit per index. */
  @Nullable Pod predecessor(int index) {
    return awaitingReplacement.get(index);
  }

  BitSet completedIndexes() {
    return completedIndexes;
  }

  BitSet failedIndexes() {
    return failedIndexes;
  }

  /** Returns a new set of the indexes that get no further pod. */
  BitSet endedIndexes() {
    var ended = (BitSet) completedIndexes.clone();
    ended.or(failedIndexes);
    return ended;
  }

  int succeeded(Job job) {
    return JobSpecs.isIndexed(job) ? completedIndexes.get(0, JobSpecs.indexes(job)).cardinality() : succeeded;
  }

  /** Returns the number for {@code status.failed}, which lacks the pods that await their replacement. */
  int failed() {
    return failed;
  }

  /** Returns the failures that count towards {@code backoffLimit}. */
  long failures(Job job) {
    return failed + awaitingReplacement.values().stream().filter(pod -> PodFailures.judge(job, pod).counts()).count();
  }

  /** Returns the message for the first failure that has matched a {@code FailJob} rule. */
  @Nullable String fatalFailure() {
    return fatalFailure;
  }

  private static boolean hasSucceeded(Pod pod) {
    return PodPhases.of(pod).equals("Succeeded");
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
