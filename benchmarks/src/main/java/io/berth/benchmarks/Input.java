package io.berth.benchmarks;

import io.berth.framework.Feature;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * The objects of a workload at one size, which both schedulers get.
 *
 * @param cluster the nodes and all else that exists before the measured pods
 * @param pods the measured pods, in the order of their creation
 * @param goal the number of bindings that ends a run: that of the pods, unless they are a backlog
 * @param changes the churn, in order
 */
record Input(Workload workload, List<HasMetadata> cluster, List<Pod> pods, int goal, List<Change> changes) {
  /** The prefix of the names of pods that churn creates. Their bindings do not count. */
  static final String CHURN = "churn-";

  private static final JsonMapper JSON = new JsonMapper();

  /** A creation or deletion that is made when {@code after} measured pods are bound; with 0, when the clock starts. */
  record Change(int after, boolean delete, HasMetadata object) {}

  /** Writes the JSON lines that {@code conformance/upstream/cmd/perf} reads: the settings, then one object a line. */
  void write(Path file) throws IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      List<String> gates = workload.gates().stream().map(Feature::name).toList();
      line(out, Map.of("gates", gates, "allFit", workload.allFit(), "claimController", workload.hasClaimController(),
          "backlog", workload.hasBacklog(), "goal", goal));
      for (HasMetadata object : cluster) {
        line(out, "cluster", 0, object);
      }
      for (Pod pod : pods) {
        line(out, "measured", 0, pod);
      }
      for (Change change : changes) {
        line(out, change.delete() ? "delete" : "create", change.after(), change.object());
      }
    }
  }

  private static void line(Writer out, String role, int after, HasMetadata object) throws IOException {
    line(out, Map.of("role", role, "after", after, "apiVersion", object.getApiVersion(), "kind", object.getKind(), "object", object));
  }

  private static void line(Writer out, Map<String, Object> fields) throws IOException {
    out.append(JSON.writeValueAsString(fields)).append('\n');
  }
}
