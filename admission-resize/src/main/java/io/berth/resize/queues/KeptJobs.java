package io.berth.resize.queues;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of the pods that have lost the owner whose label gave them their queue. No object in the cluster has that queue any more.
 *
 * <p>A trial removes a pod from the accounting and adds it again, so an entry outlasts its pod. The entries of removed pods are dropped
 * when further pods lose their owners, which does not happen in a trial.
 */
final class KeptJobs {
  private static final int FIRST_SWEEP = 64;

  private final Map<PodId, PodJob> jobs = new HashMap<>();
  private final Predicate<String> isCounted;
  private Runnable onNewEntry = () -> {};
  private int sweepAt = FIRST_SWEEP;

  private record PodId(String key, String uid) {
    PodId(QueuePod pod) {
      this(pod.key(), pod.uid());
    }
  }

  /** Takes the test whether the accounting has a pod with a given {@code namespace/name}. */
  KeptJobs(Predicate<String> isCounted) {
    this.isCounted = isCounted;
  }

  @Nullable
  PodJob get(QueuePod pod) {
    return jobs.isEmpty() ? null : jobs.get(new PodId(pod));
  }

  void onNewEntry(Runnable callback) {
    onNewEntry = callback;
  }

  /** Records the job that a pod is charged for. */
  void set(QueuePod pod, PodJob job) {
    if (job.isKept()) {
      boolean isNew = jobs.put(new PodId(pod), job) == null;
      if (isNew) {
        onNewEntry.run();
      }
      if (isNew && jobs.size() >= sweepAt) {
        jobs.keySet().removeIf(id -> !isCounted.test(id.key()));
        sweepAt = FIRST_SWEEP + 2 * jobs.size();
      }
    } else if (!jobs.isEmpty()) {
      jobs.remove(new PodId(pod));
    }
  }
}
