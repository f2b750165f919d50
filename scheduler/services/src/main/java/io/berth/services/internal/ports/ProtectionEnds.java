package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.Alarm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The times at which refusals to evict end, which no event of the cluster shows. The planner then searches again, and a pod that was
 * refused starts over with its first remedy. Only the earliest time is kept for each, since the next search reports the later ones again.
 */
public final class ProtectionEnds {
  /** A longer protection needs no timer; the periodic retry of the pod finds its end in time. */
  public static final Duration FORESIGHT = Duration.ofDays(1);
  /** A retry skips the pod's backoff, so a rule that always ends in a moment would keep the scheduler busy. */
  private static final Duration SHORTEST_WAIT = Duration.ofSeconds(1);

  /** By the key of a waiting pod. */
  private final Map<String, Alarm> retries = new HashMap<>();
  private Consumer<Instant> onProtection = until -> {};
  private Consumer<PodInfo> beforeRetry = pod -> {};

  /** Sets the planner's listener. */
  public void onProtection(Consumer<Instant> value) {
    onProtection = value;
  }

  /** Runs a question to the victim rules, and returns the ends of the protections that they report. The planner receives them too. */
  public List<Instant> collectDuring(Runnable question) {
    List<Instant> ends = new ArrayList<>();
    Consumer<Instant> planner = onProtection;
    onProtection = planner.andThen(ends::add);
    try {
      question.run();
    } finally {
      onProtection = planner;
    }
    return ends;
  }

  /** Reports that a running pod is protected until then, whichever pod wants its room. */
  public void reportProtection(Instant until) {
    onProtection.accept(until);
  }

  /** Sets the action by which tenant queues drop their refusals of a pod that is retried. */
  public void beforeRetry(Consumer<PodInfo> action) {
    beforeRetry = action;
  }

  /** Has a waiting pod retried at this time, unless it is retried sooner. */
  public void retryAt(Instant time, PodInfo pod, Handle handle) {
    retries.computeIfAbsent(pod.key(), key -> new Alarm(handle, () -> {
      retries.remove(key);
      beforeRetry.accept(pod);
      handle.activate(pod);
    })).ringBy(time);
  }

  /** As {@link #retryAt}, for the end that a rule has named when it was asked at {@code now}. A search in a trial leaves no trace. */
  public void retryAfterRule(Instant until, Instant now, PodInfo pod, Handle handle) {
    if (until.isAfter(now) && until.isBefore(now.plus(FORESIGHT)) && !handle.planning().isInTrial()) {
      retryAt(Collections.max(List.of(until, now.plus(SHORTEST_WAIT))), pod, handle);
    }
  }

  /** Must be called when the pod with this key no longer waits. */
  public void cancelRetry(String key) {
    Optional.ofNullable(retries.remove(key)).ifPresent(Alarm::cancel);
  }

  public boolean hasRetries() {
    return !retries.isEmpty();
  }
}
