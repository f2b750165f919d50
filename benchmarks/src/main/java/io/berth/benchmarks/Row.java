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

  /** Returns whether the workload turns on a feature gate that is off by default. */
  boolean needsGate() {
    return Workloads.generated().stream()
        .anyMatch(known -> known.toString().equals(workload) && (known.hasBacklog() || !known.gates().isEmpty()));
  }

  String toJson() {
    ObjectNode fields = JSON.valueToTree(this);
    return fields.removeNulls().toString();
  }
}
