package io.berth.services.internal.base;

import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;

/** The gauges that the room service sets, and that {@code berth run} exports from its start, because alerts read them. */
public final class EvictionGauges {
  private EvictionGauges() {}

  public static Gauge brakedWorkloads(SchedulerMetrics metrics) {
    return metrics.gauge("berth_eviction_braked_workloads", "Workloads that reclaims and plans leave alone after futile evictions.");
  }

  public static Gauge stoppedWinners(SchedulerMetrics metrics) {
    return metrics.gauge("berth_eviction_stopped_winners", "Workloads for which no pod is evicted after futile or refused evictions.");
  }
}
