package io.berth.whatif.internal.replay;

import io.berth.framework.Timers;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TableReport;
import java.math.BigDecimal;
import java.util.Map;

/** The share of a cluster's GPUs that jobs use over time. A state that lasts for no time does not count. */
final class GpuUse {

  private final Timers time;
  private double capacity;
  private long used;
  private long countedUntil = Long.MAX_VALUE;
  private double capacityNanos;
  private double usedNanos;
  private long peak;
  private double peakShare;

  GpuUse(Timers time) {
    this.time = time;
  }

  /** Begins the measured period, unless it has begun. */
  void begin() {
    countedUntil = Math.min(countedUntil, time.nanoTime());
  }

  void addCapacity(BigDecimal gpus) {
    countUntilNow();
    capacity += gpus.doubleValue();
  }

  void addUse(int gpus) {
    countUntilNow();
    used += gpus;
  }

  /** Extends the measured period, which otherwise ends with the last change. */
  void countUntilNow() {
    if (time.nanoTime() > countedUntil) {
      double nanos = (double) (time.nanoTime() - countedUntil);
      capacityNanos += capacity * nanos;
      usedNanos += used * nanos;
      peak = Math.max(peak, used);
      peakShare = Math.max(peakShare, capacity == 0 ? 0 : used / capacity);
      countedUntil = time.nanoTime();
    }
  }

  String sentence() {
    return "The log's jobs used " + meanPercent() + "% of the GPUs on average, and " + percent(peakShare) + "% ("
        + TableReport.count((int) peak, "GPU") + ") at the peak.";
  }

  Map<String, Object> tree() {
    return ReportTree.map("meanPercent", meanPercent(), "peakPercent", percent(peakShare), "peakGpus", peak);
  }

  private double meanPercent() {
    return percent(capacityNanos == 0 ? 0 : usedNanos / capacityNanos);
  }

  private static double percent(double share) {
    return Math.round(share * 1000) / 10.0;
  }
}
