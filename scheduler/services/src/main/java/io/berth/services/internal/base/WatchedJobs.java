package io.berth.services.internal.base;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The states of the cluster's Jobs, for gangs, backfill and plans. They are watched from the first {@link #watch} on. Without the right to
 * do so, every Job is unknown. Owned by the scheduler's thread.
 *
 * <p>A Job's controller waits before it replaces a pod: 10 s, doubled with each failure, up to ten minutes. No object shows the count, which
 * includes ignored failures. The backoff is therefore observed: it lasts while the Job's status lacks pods, and at most ten minutes from
 * the last loss. Before Kubernetes 1.37, the controller may be unable to write the status during a backoff (kubernetes#139428). So a pod
 * also lacks if the status counts it as active, and the scheduler no longer has it.
 */
public final class WatchedJobs implements EventSink<Job> {
  /** A replacement is created at least this long after its Job's start. */
  public static final Duration SHORTEST_BACKOFF = Duration.ofSeconds(10);
  static final Duration LONGEST_BACKOFF = Duration.ofMinutes(10);

  private final Handle handle;
  private final FitCheckLink fitCheck;
  private final Map<String, JobState> states = new HashMap<>();
  /** When each Job's last backoff has ended, or ends at the latest. */
  private final Map<String, Instant> backoffEnds = new HashMap<>();
  /** The number of pods that each Job in a backoff lacks. */
  private final Map<String, Integer> lacking = new HashMap<>();
  private final List<Listener> listeners = new ArrayList<>();
  private BiConsumer<Job, Boolean> onObject = (job, exists) -> {};
  /** The pods that are not terminating, by Job. They are counted from the first listener on. */
  private @Nullable Usage<String> activePods;
  private boolean watching;
  private boolean synced;
  private boolean warned;

  /** A callback for changed states. A state is {@code null} before the Job is known, and after its deletion. */
  public interface Listener {
    void changed(String uid, @Nullable JobState before, @Nullable JobState after);
  }

  private WatchedJobs(Handle handle) {
    this.handle = handle;
    this.fitCheck = FitCheckLink.of(handle);
  }

  /** Returns the instance that the profiles of a scheduler share. */
  public static WatchedJobs of(Handle handle) {
    return handle.shared(WatchedJobs.class, () -> new WatchedJobs(handle));
  }

  /** Returns the UID of the pod's controller if that is a Job, or else the empty string. */
  public static String jobOf(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    return owner != null && "Job".equals(owner.getKind()) && "batch/v1".equals(owner.getApiVersion()) ? String.valueOf(owner.getUid()) : "";
  }

  /** Opens the watch, unless it is open. */
  public void watch() {
    if (!watching) {
      watching = true;
      handle.watch(ResourceKind.of(Job.class).all(), this);
    }
  }

  /** Adds a listener, and declares the kind to a fit check. Call it before the scheduler starts. */
  public void addListener(Listener listener) {
    fitCheck.mayWatch(ResourceKind.of(Job.class));
    listeners.add(listener);
    if (activePods == null) {
      activePods = handle.usage(pod -> pod.terminating() || jobOf(pod).isEmpty() ? null : jobOf(pod));
      activePods.addListener((before, after) -> {
        podChanged(before);
        podChanged(after);
      });
    }
  }

  private void podChanged(@Nullable Charge<String> pod) {
    JobState job = pod == null ? null : states.get(pod.key());
    if (pod != null && job != null && !handle.planning().isInTrial()) {
      observeBackoff(pod.key(), job, false);
    }
  }

  private void observeBackoff(String uid, JobState job, boolean hasNewFailure) {
    int unreported = activePods == null || !job.goesOn() ? 0 : job.active() - activePods.allocatedPods(uid) - activePods.pendingPods(uid);
    int missing = job.missing() + Math.max(0, unreported);
    Integer before = missing == 0 ? lacking.remove(uid) : lacking.put(uid, missing);
    Instant now = handle.timers().now();
    if (missing == 0) {
      backoffEnds.computeIfPresent(uid, (key, end) -> end.isBefore(now) ? end : now);
    } else if (before == null || missing > before || hasNewFailure) {
      backoffEnds.put(uid, now.plus(LONGEST_BACKOFF));
    }
  }

  /** Adds a callback for each version of a Job, and whether the Job still exists. Call it before the scheduler starts. */
  public void onObject(BiConsumer<Job, Boolean> callback) {
    onObject = onObject.andThen(callback);
  }

  /** Returns the state of the Job with this UID, or {@code null} if it is unknown. */
  public @Nullable JobState state(String uid) {
    return states.get(uid);
  }

  /** Returns whether the Job with this UID is known not to exist. */
  public boolean isDeleted(String uid) {
    return synced && !uid.isEmpty() && !states.containsKey(uid);
  }

  /**
   * Returns the time from which a wait for the replacements of these Jobs counts: the given one, or the end of a later backoff. While a
   * backoff lasts, the answer is a few seconds ahead and moves on, so ask again when the wait seems to be over.
   */
  public Instant afterBackoff(Collection<String> uids, Instant start) {
    Instant soon = handle.timers().now().plus(SHORTEST_BACKOFF);
    return uids.stream().map(uid -> Collections.min(List.of(soon, backoffEnds.getOrDefault(uid, start)))).filter(start::isBefore)
        .max(Comparator.naturalOrder()).orElse(start);
  }

  @Override
  public void added(Job job) {
    String uid = job.getMetadata().getUid();
    onObject.accept(job, true);
    JobState after = JobState.of(job);
    JobState before = states.put(uid, after);
    observeBackoff(uid, after, before != null && after.failed() > before.failed());
    if (!after.equals(before)) {
      listeners.forEach(listener -> listener.changed(uid, before, after));
    }
  }

  @Override
  public void updated(Job before, Job after) {
    if (!Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())) {
      deleted(before, true);
    }
    added(after);
  }

  @Override
  public void deleted(Job job, boolean finalStateUnknown) {
    String uid = job.getMetadata().getUid();
    onObject.accept(job, false);
    JobState before = states.remove(uid);
    backoffEnds.remove(uid);
    lacking.remove(uid);
    listeners.forEach(listener -> listener.changed(uid, before, null));
  }

  @Override
  public void synced() {
    synced = true;
  }

  @Override
  public void interrupted(WatchFailure failure) {
    if (!warned && failure.isKindUnavailable()) {
      warned = true;
      LoggerFactory.getLogger(WatchedJobs.class)
          .warn("{}; the backoffs, deadlines and succeeded pods in the status of Jobs are unknown", failure.message());
    }
  }

  @Override
  public void stopped(@Nullable Throwable cause) {}
}
