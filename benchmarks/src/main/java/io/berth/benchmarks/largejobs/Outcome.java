package io.berth.benchmarks.largejobs;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The figures of one run. Waits are in minutes.
 *
 * @param addedWaits of the added gangs, by day
 * @param smallMeanWait of the jobs below eight GPUs
 * @param usage the share of the GPUs that ran pods, for each hour in which jobs were submitted
 */
record Outcome(Policy policy, List<Double> addedWaits, double smallMeanWait, List<Double> usage, double cpuSeconds) {
  double longestWait() {
    return Collections.max(addedWaits);
  }

  double usagePercent() {
    return 100 * usage.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }

  String row() {
    return String.format(Locale.ROOT, "| %s | %,.0f | %,.0f | %.1f %% | %s | %.0f s |", policy.title(), longestWait(), smallMeanWait,
        usagePercent(), addedWaits.stream().map(wait -> String.valueOf(Math.round(wait))).collect(Collectors.joining(" ")), cpuSeconds);
  }

  String jsonFields() {
    return String.format(Locale.ROOT, "\"longestWaitMinutes\": %.0f, \"smallMeanWaitMinutes\": %.1f, \"usagePercent\": %.2f", longestWait(),
        smallMeanWait, usagePercent());
  }
}
