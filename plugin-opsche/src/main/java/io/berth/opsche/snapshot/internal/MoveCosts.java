package io.berth.opsche.snapshot.internal;

import io.berth.framework.model.PodInfo;
import io.berth.opsche.snapshot.Pods;
import io.berth.services.internal.room.LeavingPods;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The costs that decide between plans with equally many moves. A cost stays below that of two new pods, so it never causes a further move.
 *
 * <p>It grows with the logarithm of the running time. Two harms each add a part of what is then left below the maximum: a long grace period,
 * for which the plan's nodes stay closed, and the outage of a workload that loses its last ready pod. For example, a replica that has run for a
 * day costs 1625. A new one costs 1899 with a grace period of an hour, and 1949 if it is the last ready pod.
 */
final class MoveCosts {
  private static final int LOWEST = 1000;
  private static final int HIGHEST = 1999;
  private static final int PER_LOG_SECOND = 55;
  private static final double USUAL_GRACE_SECONDS = 30;
  private static final double LONG_GRACE_SECONDS = 3600;
  private static final double PART_FOR_LONG_GRACE = 0.9;
  private static final double PART_FOR_OUTAGE = 0.95;

  private final Instant now;
  private final Map<String, Integer> readyByWorkload = new HashMap<>();

  MoveCosts(List<PodInfo> running, Instant now) {
    this.now = now;
    running.stream().filter(OrderedSets::isReady).forEach(pod -> readyByWorkload.merge(Pods.rootWorkload(pod), 1, Integer::sum));
  }

  int of(PodInfo pod) {
    Instant start = pod.startTime();
    long seconds = start == null ? 0 : Math.max(0, now.getEpochSecond() - start.getEpochSecond());
    double cost = Math.min(HIGHEST, LOWEST + PER_LOG_SECOND * StrictMath.log1p((double) seconds));
    cost += (HIGHEST - cost) * PART_FOR_LONG_GRACE * slowness(pod);
    if (readyPodsLike(pod) == 1) {
      cost += (HIGHEST - cost) * PART_FOR_OUTAGE;
    }
    return (int) cost;
  }

  /** Returns the number of ready pods of the pod's workload; 0 if the pod itself is not ready. */
  int readyPodsLike(PodInfo pod) {
    return OrderedSets.isReady(pod) ? readyByWorkload.getOrDefault(Pods.rootWorkload(pod), 0) : 0;
  }

  /** Returns 0 up to the usual grace period, and 1 from a long one on. */
  private static double slowness(PodInfo pod) {
    long grace = LeavingPods.graceSecondsOf(pod);
    double bounded = Math.max(USUAL_GRACE_SECONDS, Math.min(LONG_GRACE_SECONDS, (double) grace));
    return StrictMath.log(bounded / USUAL_GRACE_SECONDS) / StrictMath.log(LONG_GRACE_SECONDS / USUAL_GRACE_SECONDS);
  }
}
