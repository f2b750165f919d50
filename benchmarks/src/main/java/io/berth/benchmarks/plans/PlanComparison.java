package io.berth.benchmarks.plans;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code benchmarks/opsche-solvers product}: the defaults of {@code berth plan} against the kept results of CP-SAT. */
public final class PlanComparison {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final int LEAST_PERCENTAGE = 90;

  private final Path instances;
  private final Path references;

  PlanComparison(Path folder) {
    instances = folder.resolve("clusters.jsonl.gz");
    references = folder.resolve("references.jsonl");
  }

  /** Takes the folder of the instances, and optionally a part of their names, {@code solve}, or {@code record} and openb's folder. */
  public static void main(String[] args) throws IOException {
    var comparison = new PlanComparison(Path.of(args[0]));
    if (args.length == 3 && args[1].equals("record")) {
      comparison.record(Path.of(args[2]));
    } else if (args.length == 2 && args[1].equals("solve")) {
      comparison.solveMissing();
    } else if (args.length <= 2) {
      System.exit(comparison.compare(args.length == 2 ? args[1] : "", System.out) ? 0 : 1);
    } else {
      System.err.println("usage: benchmarks/opsche-solvers product [PART-OF-NAME | solve | record OPENB-DIR]");
      System.exit(2);
    }
  }

  /** Plans the instances whose names contain the text. Returns whether both sums are high enough, and no plan exceeds a proven bound. */
  boolean compare(String text, PrintStream out) throws IOException {
    Map<String, ReferenceModel.Result> results = references().stream().collect(Collectors.toMap(each -> each.instance(), each -> each));
    long[][] sums = new long[2][2];
    boolean passed = true;
    out.printf("%-22s %7s %5s %6s %5s %-8s %-14s %s%n", "instance", "default", "moves", "CP-SAT", "bound", "status", "stop", "by hand");
    for (Cluster cluster : clusters().stream().filter(each -> each.name().contains(text) && results.containsKey(each.name())).toList()) {
      ReferenceModel.Result reference = Objects.requireNonNull(results.get(cluster.name()));
      List<String> command = List.of("plan", Manifests.of(cluster), "-o", "json", "--fewest-nodes=" + cluster.fewestNodes(),
          "--also-move=last-ready"); // as the reference may
      JsonNode plan = JSON.readTree(BerthCommand.run(command));
      int value = plan.get(cluster.fewestNodes() ? "emptiedNodes" : "placements").size();
      passed &= value <= reference.bound() && plan.get("evictions").isEmpty();
      sums[cluster.fewestNodes() ? 1 : 0][0] += value;
      sums[cluster.fewestNodes() ? 1 : 0][1] += reference.value();
      out.printf("%-22s %7d %5d %6d %5d %-8s %-14s %s%n", cluster.name(), value, plan.get("moves").size(), reference.value(),
          reference.bound(), reference.status(), plan.get("searchEnd").asString(), plan.at("/byHand/verdict").asString());
    }
    out.printf("pods placed: %d of CP-SAT's %d; nodes freed: %d of CP-SAT's %d%n", sums[0][0], sums[0][1], sums[1][0], sums[1][1]);
    return passed && Stream.of(sums).allMatch(sum -> 100 * sum[0] >= LEAST_PERCENTAGE * sum[1]);
  }

  List<Cluster> clusters() throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(instances))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().map(line -> JSON.readValue(line, Cluster.class)).toList();
    }
  }

  List<ReferenceModel.Result> references() throws IOException {
    return Files.readAllLines(references).stream().map(line -> JSON.readValue(line, ReferenceModel.Result.class)).toList();
  }

  private void record(Path openb) throws IOException {
    List<Cluster> clusters = ClusterGenerator.instances(openb);
    try (var out = new GZIPOutputStream(Files.newOutputStream(instances))) {
      for (Cluster cluster : clusters) {
        out.write((JSON.writeValueAsString(cluster) + "\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    Files.writeString(references, "");
  }

  private void solveMissing() throws IOException {
    List<String> solved = references().stream().map(ReferenceModel.Result::instance).toList();
    for (Cluster cluster : clusters()) {
      if (!solved.contains(cluster.name())) {
        String line = JSON.writeValueAsString(ReferenceModel.solve(cluster));
        Files.writeString(references, line + "\n", StandardOpenOption.APPEND);
        System.out.println(line);
      }
    }
  }
}
