package io.berth.benchmarks;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * The lowest ratio of several workloads, and the geometric mean of those that run with default gates, or of all if none does.
 *
 * @param workloads how many count for the mean
 */
record Summary(int workloads, String lowest, double lowestRatio, double geometricMean) {
  /** Summarises at least one row. */
  static Summary of(List<Row> rows) {
    Row lowest = Collections.min(rows, Comparator.comparingDouble(Row::ratio));
    List<Row> counted = rows.stream().allMatch(Row::needsGate) ? rows : rows.stream().filter(row -> !row.needsGate()).toList();
    double meanLog = counted.stream().mapToDouble(row -> Math.log(row.ratio())).average().orElseThrow();
    return new Summary(counted.size(), lowest.workload(), lowest.ratio(), Match.round(Math.exp(meanLog)));
  }

  String toJson() {
    return new JsonMapper().writeValueAsString(this);
  }
}
