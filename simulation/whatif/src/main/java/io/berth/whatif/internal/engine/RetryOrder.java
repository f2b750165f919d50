package io.berth.whatif.internal.engine;

import io.berth.scheduler.SchedulerOptions;
import java.time.Instant;

/**
 * A waiting pod's place in kube-scheduler's queue, for a pod whose attempts are counted outside of it. Pods whose backoff has ended go
 * first, and the others by the second in which it ends. The priority, the time of the last attempt and the order in which the
 * pods were woken break ties. One event wakes pods in the order of their failures.
 */
final class RetryOrder implements Comparable<RetryOrder> {
  private static final long ACTIVE = Long.MIN_VALUE;

  private final int priority;
  private long backoffMillis;
  private long backoffEndSecond;
  private long failedAtMillis;
  private long failure;
  private long event;

  RetryOrder(int priority) {
    this.priority = priority;
  }

  /** Counts a failed attempt, which has this number among those of all pods. */
  void failed(Instant now, long number, SchedulerOptions options) {
    long doubled = backoffMillis == 0 ? options.podInitialBackoff().toMillis() : 2 * backoffMillis;
    backoffMillis = Math.min(doubled, options.podMaxBackoff().toMillis());
    failedAtMillis = now.toEpochMilli();
    backoffEndSecond = (failedAtMillis + backoffMillis) / 1000 + 1;
    failure = number;
  }

  /** Must be called when the event with this number wakes the pod, before it is compared. */
  void woken(Instant now, long number) {
    event = number;
    if (backoffEndSecond <= now.getEpochSecond()) {
      backoffEndSecond = ACTIVE;
    }
  }

  @Override
  public int compareTo(RetryOrder other) {
    if (backoffEndSecond != other.backoffEndSecond) {
      return Long.compare(backoffEndSecond, other.backoffEndSecond);
    }
    if (priority != other.priority) {
      return Integer.compare(other.priority, priority);
    }
    if (failedAtMillis != other.failedAtMillis) {
      return Long.compare(failedAtMillis, other.failedAtMillis);
    }
    return event != other.event ? Long.compare(event, other.event) : Long.compare(failure, other.failure);
  }
}
