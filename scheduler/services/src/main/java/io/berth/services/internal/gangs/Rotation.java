package io.berth.services.internal.gangs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The order in which reviews work through more jobs than one review can try. The job that has been due for the longest time is first. */
final class Rotation {
  /** Each job costs a trial, whose cost grows with the cluster. */
  private static final int MOST_IN_A_REVIEW = 50;

  private final Duration pause;
  private Map<String, Instant> dueAt = new HashMap<>();

  /** Creates a rotation in which a job is due when it first appears, and again this long after each try. */
  Rotation(Duration pause) {
    this.pause = pause;
  }

  /** Returns the jobs for this review, and forgets those that are not given. */
  <T> List<T> next(List<T> jobs, Function<T, String> keyOf, Instant now) {
    record Due<J>(J job, Instant at) {}
    Map<String, Instant> before = dueAt;
    dueAt = new HashMap<>();
    List<Due<T>> due = new ArrayList<>();
    for (T job : jobs) {
      Instant at = dueAt.computeIfAbsent(keyOf.apply(job), key -> before.getOrDefault(key, now));
      if (!at.isAfter(now)) {
        due.add(new Due<>(job, at));
      }
    }
    return due.stream().sorted(Comparator.comparing(Due::at)).limit(MOST_IN_A_REVIEW).map(Due::job).toList();
  }

  /** Puts the job behind all that this review has not reached. */
  void tried(String key, Instant now) {
    dueAt.put(key, now.plus(pause).plusNanos(1));
  }
}
