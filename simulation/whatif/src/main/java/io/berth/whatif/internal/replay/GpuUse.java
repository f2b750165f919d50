package io.berth.whatif.internal.replay;

import io.berth.framework.Timers;
import io.berth.objects.internal.Plurals;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.timeline.TimeText;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** The share of a cluster's GPUs that jobs use over time. A state that lasts for no time does not count. */
final class GpuUse {

  private final Timers time;
  private final LogDates dates;
  private final long runStart;
  private long countedFrom = Long.MAX_VALUE;
  private double capacity;
  private long used;
  private long countedUntil = Long.MAX_VALUE;
  private double capacityNanos;
  private double usedNanos;
  private long peak;
  private double peakShare;

  GpuUse(Timers time, LogDates dates) {
    this.time = time;
    this.dates = dates;
    runStart = time.nanoTime();
  }

  /** Begins the measured period, unless it has begun. */
  void begin() {
    countedFrom = Math.min(countedFrom, time.nanoTime());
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
        + Plurals.count(peak, "GPU") + ") at the peak.";
  }

  /** Returns the sentence on the period that the means cover. */
  String period() {
    Duration from = inRun(countedFrom);
    Duration to = inRun(countedUntil);
    return "The means cover " + dates.text(from) + " to " + dates.text(to)
        + (dates.start() == null ? " of the run." : " (" + TimeText.of(to.minus(from).truncatedTo(ChronoUnit.SECONDS)) + ").");
  }

  private Duration inRun(long nanoTime) {
    return nanoTime == Long.MAX_VALUE ? Duration.ZERO : Duration.ofNanos(nanoTime - runStart);
  }

  Map<String, Object> tree() {
    Map<String, Object> tree = ReportTree.map("meanPercent", meanPercent(), "peakPercent", percent(peakShare), "peakGpus", peak);
    dates.put(tree, "from", inRun(countedFrom));
    dates.put(tree, "to", inRun(countedUntil));
    return tree;
  }

  private double meanPercent() {
    return percent(capacityNanos == 0 ? 0 : usedNanos / capacityNanos);
  }

  private static double percent(double share) {
    return Math.round(share * 1000) / 10.0;
  }
}
