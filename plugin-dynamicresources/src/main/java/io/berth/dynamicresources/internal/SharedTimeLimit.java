package io.berth.dynamicresources.internal;

import io.berth.framework.Timers;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Divides one time limit among all searches for the devices of a job's attempt: on every node, for every member, and in every trial.
 * Thread-safe.
 *
 * <p>A search may take half of the time that is left. After a time-out on one node it may take a third, after two a quarter, and so on.
 * With a limit of 10 s, hopeless nodes thus get 5 s, 1.7 s, 0.8 s and 0.5 s, and the thirtieth still gets 10 ms. Every search gets {@link
 * #EASY} at least, and one that needs less is not counted.
 *
 * <p>Trials and reclaims run outside of scheduling cycles, so an attempt is recognised by its timing: it is over after a pause without a
 * slow search.
 */
final class SharedTimeLimit {
  /** Enough for all but the searches that pruning has to work on for long. */
  static final Duration EASY = Duration.ofMillis(5);
  /** Shorter than the shortest backoff. */
  private static final Duration PAUSE = Duration.ofMillis(500);
  /** An attempt also ends after this many times the limit, so that a job which is examined all the time gets time again. */
  private static final int LONGEST_ATTEMPT = 3;

  private final Timers timers;
  private final Duration limit;
  private final Map<String, Attempt> byJob = new ConcurrentHashMap<>();

  private final class Attempt {
    private final long start = timers.nanoTime();
    private final Set<String> timedOut = new HashSet<>();
    private long lastSlowSearch = start;
    private Duration spent = Duration.ZERO;

    synchronized boolean isOver() {
      long now = timers.nanoTime();
      return now - lastSlowSearch >= PAUSE.toNanos() || (now - start) / LONGEST_ATTEMPT >= limit.toNanos();
    }

    synchronized Duration share() {
      return limit.minus(spent).dividedBy(timedOut.size() + 2L);
    }

    synchronized void charge(Duration time) {
      spent = spent.plus(time);
      lastSlowSearch = timers.nanoTime();
    }

    synchronized void timedOutOn(String node) {
      timedOut.add(node);
    }
  }

  /** A limit of zero is none. */
  SharedTimeLimit(Timers timers, Duration limit) {
    this.timers = timers;
    this.limit = limit;
  }

  /** Starts the clock of the job's next search. */
  TimeLimit start(String job) {
    if (!byJob.isEmpty()) {
      byJob.values().removeIf(Attempt::isOver);
    }
    Attempt attempt = byJob.get(job);
    Duration share = attempt == null ? limit.dividedBy(2) : attempt.share();
    Duration least = limit.compareTo(EASY) < 0 ? limit : EASY;
    return new TimeLimit(timers, share.compareTo(least) < 0 ? least : share);
  }

  /** Counts the time of a slow search. */
  void charge(String job, Duration time) {
    attemptOf(job).charge(time);
  }

  /** Counts a node that has timed out, now or in an earlier attempt. */
  void timedOutOn(String job, String node) {
    attemptOf(job).timedOutOn(node);
  }

  private Attempt attemptOf(String job) {
    return byJob.computeIfAbsent(job, _ -> new Attempt());
  }
}
