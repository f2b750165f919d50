package io.berth.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.JacksonException;

/** The command {@code benchmarks/compare report}: prints saved results as the manual's table, and draws their plot. */
final class ResultsReport {
  private static final int UNUSABLE = 2;

  private ResultsReport() {}

  public static void main(String[] args) {
    int status = run(args, System.out, System.err);
    if (status != 0) {
      System.exit(status);
    }
  }

  /** As {@link #main}; returns the exit status. */
  static int run(String[] args, PrintStream out, PrintStream err) {
    try {
      Options options = Options.parse(args, List.of("plot"));
      if (options.names().size() != 1) {
        throw new IllegalArgumentException("name one file of results, as --out writes it");
      }
      List<Row> rows = read(Path.of(options.names().get(0)));
      out.print(table(rows));
      String plot = options.values().get("plot");
      if (plot != null) {
        Files.writeString(Path.of(plot), new RatioPlot(rows).svg());
      }
      return 0;
    } catch (IllegalArgumentException wrong) {
      err.println("benchmarks/compare report: " + wrong.getMessage());
    } catch (IOException failed) {
      err.println("benchmarks/compare report: cannot read or write " + failed.getMessage());
    }
    return UNUSABLE;
  }

  /** Returns the last result of each workload, the lowest ratio first. */
  private static List<Row> read(Path file) throws IOException {
    Map<String, Row> latest = new LinkedHashMap<>();
    for (String line : Files.readAllLines(file)) {
      try {
        Row row = Row.fromJson(line);
        latest.put(row.workload(), row);
      } catch (JacksonException broken) {
        throw new IllegalArgumentException(file + " has a line that is not a workload's result: " + line, broken);
      }
    }
    if (latest.isEmpty()) {
      throw new IllegalArgumentException(file + " has no results");
    }
    return latest.values().stream().sorted(Comparator.comparingDouble(Row::ratio)).toList();
  }

  private static String table(List<Row> rows) {
    StringBuilder table = new StringBuilder();
    table.append("| workload | nodes | pods | upstream's mode | ratio | range | cold | Berth, µs a pod | upstream, µs a pod |\n");
    table.append("| --- | --: | --: | --- | --: | --: | --: | --: | --: |\n");
    for (Row row : rows) {
      String pods = figure(row.pods()) + (row.pods() < row.fullPods() ? " of " + figure(row.fullPods()) : "");
      List<String> cells =
          List.of(
              "`" + row.workload() + "`" + (row.needsGate() ? " (gate)" : ""),
              figure(row.nodes()),
              pods,
              row.mode(),
              "**" + figure(row.ratio()) + "**",
              figure(row.minRatio()) + "–" + figure(row.maxRatio()),
              figure(row.coldRatio()),
              figure(row.processCpuMicrosPerPod()),
              figure(row.upstreamCpuMicrosPerPod()));
      table.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
    Summary summary = Summary.of(rows);
    return table + "\nThe lowest ratio is " + figure(summary.lowestRatio()) + " (`" + summary.lowest()
        + "`), and the geometric mean of the "
        + summary.workloads() + " workloads" + (summary.workloads() < rows.size() ? " with default gates" : "") + " is "
        + figure(summary.geometricMean()) + ".\n";
  }

  private static String figure(int count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  static String figure(double value) {
    return String.format(Locale.ROOT, value < 9.95 ? "%.1f" : "%,.0f", value);
  }
}
