package io.berth.benchmarks.dra;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Times both allocators on the {@link HardClaims}, and prints one JSON line a case. Upstream's runs once, because it mostly times out. */
final class HardComparison {
  private static final String WARM_UP_MILLIS = "1000";

  private HardComparison() {}

  /** Takes the oracle, the number of iterations and upstream's time limit in seconds. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path cases = Files.createTempFile("hard-claims", ".json");
    try {
      HardClaims.write(cases);
      System.err.println("allocator: hard claims, ours");
      List<JsonNode> ours = AllocatorComparison.measure(AllocatorTiming.command(cases.toString(), args[1], WARM_UP_MILLIS));
      System.err.println("allocator: hard claims, upstream, for up to " + args[2] + " s each");
      print(ours, AllocatorComparison.measure(List.of(args[0], "bench", "-cases", cases.toString(), "-once", args[2] + "s")), System.out);
    } finally {
      Files.delete(cases);
    }
  }

  /** The field {@code growth} compares a case with the one before it, if that has the same shape and half the devices. */
  static void print(List<JsonNode> ours, List<JsonNode> upstream, PrintStream out) {
    JsonMapper json = new JsonMapper();
    for (int i = 0; i < ours.size(); i++) {
      JsonNode our = ours.get(i);
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("case", our.path("name").asString());
      line.put("cpuNs", our.path("cpuNs").asLong());
      if (i > 0 && shapeOf(ours.get(i - 1)).equals(shapeOf(our))) {
        line.put("growth", AllocatorComparison.rounded(our.path("cpuNs").asDouble() / ours.get(i - 1).path("cpuNs").asDouble()));
      }
      line.put("steps", our.path("steps").asLong());
      line.put("upstreamNs", upstream.get(i).path("ns").asLong());
      line.put("upstreamTimedOut", upstream.get(i).path("timedOut").asBoolean(false));
      out.println(json.writeValueAsString(line));
    }
  }

  private static String shapeOf(JsonNode line) {
    String name = line.path("name").asString();
    return name.substring(0, name.lastIndexOf('/'));
  }
}
