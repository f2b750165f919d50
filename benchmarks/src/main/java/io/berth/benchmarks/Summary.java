package io.berth.benchmarks;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/** The lowest ratio of several workloads, and the geometric mean of their ratios. */
record Summary(int workloads, String lowest, double lowestRatio, double geometricMean) {
  /** Summarises at least one row. */
  static Summary of(List<Row> rows) {
    Row lowest = Collections.min(rows, Comparator.comparingDouble(Row::ratio));
    double meanLog = rows.stream().mapToDouble(row -> Math.log(row.ratio())).average().orElseThrow();
    return new Summary(rows.size(), lowest.workload(), lowest.ratio(), Match.round(Math.exp(meanLog)));
  }

  String toJson() {
    return new JsonMapper().writeValueAsString(this);
  }
}
