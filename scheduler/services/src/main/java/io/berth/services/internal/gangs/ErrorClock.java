package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.StartError;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The time that one job has spent on its nodes with a {@link StartError}. No status shows when an error began, so the job is read every
 * few seconds, and the time until the next reading counts for the error that it shows.
 *
 * <p>The time with a <em>doubtful</em> error counts apart, and may be four times as long. A slow start looks the same, so that time must
 * not bring a job with a short error closer to its eviction. Nor may an earlier error cut a later pull short.
 */
final class ErrorClock {
  /** The time for which a job must run for its errors to be forgotten. */
  static final Duration RECOVERY = StartError.SHORT_RUN;
  private static final int PERIODS_IN_DOUBT = 4;

  final boolean isOfGang;
  final Set<Integer> templates;
  final Instant started;
  private Duration withError = Duration.ZERO;
  private Duration inDoubt = Duration.ZERO;
  private Counting counting = Counting.NOTHING;
  private Instant readAt;
  private Instant countedUntil = Instant.EPOCH;
  private int successes;
  private @Nullable Culprit lastCulprit;
  /** The placed pods at the last reading, by UID. */
  private Map<String, Run> runs = Map.of();

  /** The time that passes for a job. A stored format. */
  enum Counting {
    NOTHING, ERROR, DOUBT
  }

  /** A required pod, its error, and when that was last seen. */
  record Culprit(PodInfo pod, StartError error, boolean isDoubtful, Instant seenAt) {}

  /** Since when a pod has run without a restart; {@link Instant#MAX} if it does not run. */
  private record Run(int restarts, Instant since) {}

  /** A clock in the stored state. */
  record Stored(String job, boolean gang, List<Integer> templates, Instant started, long errorSeconds, long doubtSeconds,
      Counting counting, Instant readAt) {}

  /** Creates a clock that has already counted this time with an error. */
  ErrorClock(ClockedJob job, Set<Integer> templates, Duration withError, Instant now) {
    isOfGang = job.gang() != null;
    this.templates = templates;
    successes = job.successes();
    started = now.minus(withError);
    readAt = now;
    this.withError = withError;
  }

  /** The clock of the last leader may have been ahead. It may also have missed a success, so every success counts as new. */
  ErrorClock(Stored stored, Instant now) {
    isOfGang = stored.gang;
    templates = Set.copyOf(stored.templates);
    started = Collections.min(List.of(stored.started, now));
    readAt = Collections.min(List.of(stored.readAt, now));
    withError = Duration.ofSeconds(stored.errorSeconds);
    inDoubt = Duration.ofSeconds(stored.doubtSeconds);
    counting = stored.counting;
  }

  Stored toStored(String job) {
    return new Stored(job, isOfGang, templates.stream().sorted().toList(), started, withError.toSeconds(), inDoubt.toSeconds(),
        counting, readAt);
  }

  /** Adds the time since the last reading, and notes the error that keeps the job from working now. */
  void read(@Nullable Culprit culprit, Instant now) {
    if (isCounting()) {
      count(counting == Counting.DOUBT, Duration.between(readAt, now));
      countedUntil = now;
    } else if (culprit != null && endsShortRun(culprit, now)) {
      count(culprit.isDoubtful, Duration.between(countedUntil, now));
    }
    readAt = now;
    counting = Counting.NOTHING;
    if (culprit != null) {
      counting = culprit.isDoubtful ? Counting.DOUBT : Counting.ERROR;
      lastCulprit = culprit;
    }
  }

  /** Notes that the job waits for a member or a node, so that this time belongs to no short run. */
  void noteWait() {
    countedUntil = Instant.EPOCH;
  }

  private void count(boolean isDoubtful, Duration time) {
    if (isDoubtful) {
      inDoubt = inDoubt.plus(time);
    } else {
      withError = withError.plus(time);
    }
  }

  /** A short run between two crashes is a part of the crash loop. Only the second crash shows that. */
  private boolean endsShortRun(Culprit culprit, Instant now) {
    return lastCulprit != null && lastCulprit.error.isCrash() && culprit.error.isCrash() && lastCulprit.isDoubtful == culprit.isDoubtful
        && runs.containsKey(lastCulprit.pod.uid()) && !countedUntil.plus(StartError.SHORT_RUN).isBefore(now);
  }

  /** Notes which pods run. A crash between two readings shows in the number of restarts. */
  void noteRuns(List<PodInfo> placed, Predicate<PodInfo> isRunning, Instant now) {
    Map<String, Run> latest = new HashMap<>();
    for (PodInfo pod : placed) {
      int restarts = StartError.restartsOf(pod.pod());
      Run before = runs.get(pod.uid());
      boolean continues = before != null && before.restarts == restarts && !before.since.isAfter(now);
      Instant since = before != null && continues ? before.since : now;
      latest.put(pod.uid(), new Run(restarts, isRunning.test(pod) ? since : Instant.MAX));
    }
    runs = latest;
  }

  /** Notes the number of succeeded members, and returns whether it has grown. It falls when an operator restarts the job. */
  boolean noteSuccesses(int latest) {
    boolean hasGrown = latest > successes;
    successes = latest;
    return hasGrown;
  }

  boolean hasRecovered(PodInfo pod, Instant now) {
    Run run = runs.get(pod.uid());
    return run != null && !run.since.isAfter(now.minus(RECOVERY));
  }

  /** Returns whether any pod of the last reading has a UID that passes the test. */
  boolean hadAny(Predicate<String> uids) {
    return runs.keySet().stream().anyMatch(uids);
  }

  Instant readAt() {
    return readAt;
  }

  /** Returns whether the job showed an error at the last reading. */
  boolean isCounting() {
    return counting != Counting.NOTHING;
  }

  /** Returns the time that has counted for the culprit's kind of error. */
  Duration timeWith(Culprit culprit) {
    return culprit.isDoubtful ? inDoubt : withError;
  }

  /** Returns whether any kind of error has lasted for the period. */
  boolean hasCounted(Duration period) {
    return withError.compareTo(period) >= 0 || inDoubt.dividedBy(PERIODS_IN_DOUBT).compareTo(period) >= 0;
  }

  /** Returns the latest error, unless it is long past. A container that keeps crashing runs between its errors. */
  Optional<Culprit> culprit() {
    return Optional.ofNullable(lastCulprit).filter(culprit -> culprit.seenAt.plus(RECOVERY).isAfter(readAt));
  }

  /** Returns whether the kind of the {@linkplain #culprit latest error} has lasted for the period. */
  boolean isOverdue(Duration period) {
    return culprit().filter(last -> timeWith(last).dividedBy(last.isDoubtful ? PERIODS_IN_DOUBT : 1).compareTo(period) >= 0)
        .isPresent();
  }
}
