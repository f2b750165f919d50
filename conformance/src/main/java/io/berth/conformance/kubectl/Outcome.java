package io.berth.conformance.kubectl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of a sample on the real control plane.
 *
 * @param pods see {@link PodFacts}
 * @param warnings those that kubectl printed; it prints each text only for the first sample that causes it
 * @param refusals the reasons for which pods were refused; those of a controller's concurrent requests may differ in the usage
 */
record Outcome(List<String> pods, List<String> warnings, List<String> refusals) {
  private static final JsonMapper JSON = new JsonMapper();

  static Map<String, Outcome> readAll(Path file) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      return JSON.readValue(in, new TypeReference<>() {});
    }
  }

  static void writeAll(Map<String, Outcome> outcomes, Path file) throws IOException {
    try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
      JSON.writeValue(out, outcomes);
    }
  }

  /** Returns one line for each way in which the simulation differs. */
  List<String> differences(Simulated simulated) {
    if (simulated.status() != 0) {
      return List.of("exit status " + simulated.status() + ": " + simulated.output());
    }
    var lines = new ArrayList<String>();
    pods.stream().filter(fact -> !simulated.pods().contains(fact)).forEach(fact -> lines.add("only on the cluster: " + fact));
    simulated.pods().stream().filter(fact -> !pods.contains(fact)).forEach(fact -> lines.add("only in Berth: " + fact));
    warnings.stream().filter(text -> !simulated.output().contains(text)).forEach(text -> lines.add("missing warning: " + text));
    if (!refusals.isEmpty() && refusals.stream().noneMatch(simulated.output()::contains)) {
      lines.add("missing refusal: " + refusals);
    }
    return Collections.unmodifiableList(lines);
  }
}
