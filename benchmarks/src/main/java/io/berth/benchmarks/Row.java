package io.berth.benchmarks;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The result of a comparison on one workload. METHODS.md explains the fields. */
record Row(
    String workload,
    int nodes,
    int pods,
    int fullPods,
    int runs,
    String mode,
    double batchedShare,
    double ratio,
    double minRatio,
    double maxRatio,
    double coldRatio,
    double podsPerSecond,
    double coldPodsPerSecond,
    double upstreamPodsPerSecond,
    double cpuMicrosPerPod,
    double processCpuMicrosPerPod,
    double upstreamCpuMicrosPerPod,
    @Nullable Double cpuRatioToBaseline) {
  private static final JsonMapper JSON = new JsonMapper();

  Row {
    Objects.requireNonNull(workload);
    Objects.requireNonNull(mode);
  }

  static Row fromJson(String line) {
    return JSON.readValue(line, Row.class);
  }

  String toJson() {
    ObjectNode fields = JSON.valueToTree(this);
    return fields.removeNulls().toString();
  }
}
