package io.berth.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultsReportTest {
  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private int report(String... args) {
    PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
    return ResultsReport.run(args, both, both);
  }

  private static String result(String workload, int pods, double ratio) {
    return new Row(workload, 5000, pods, 2000, 3, "defaults", 0, ratio, ratio / 2, ratio * 2, 1, 0, 0, 0, 0, 50, 1200, null).toJson();
  }

  @Test
  void printsAndDrawsTheLastResultOfEachWorkloadWithTheLowestFirst() throws IOException {
    Path results = Files.write(folder.resolve("results"), List.of(result("a", 2000, 1), result("b", 700, 2.5), result("a", 2000, 40)));
    Path plot = folder.resolve("plot.svg");

    assertThat(report(results.toString(), "--plot", plot.toString())).isZero();

    assertThat(out.toString(StandardCharsets.UTF_8).lines().skip(2))
        .containsExactly(
            "| `b` | 5,000 | 700 of 2,000 | defaults | **2.5** | 1.3–5.0 | 1.0 | 50 | 1,200 |",
            "| `a` | 5,000 | 2,000 | defaults | **40** | 20–80 | 1.0 | 50 | 1,200 |",
            "",
            "The lowest ratio is 2.5 (`b`), and the geometric mean of the 2 workloads is 10.");
    // The axis runs from 1 at x=200 to 100 at x=760, so the mean of 10 is in its middle.
    assertThat(plot).content(StandardCharsets.UTF_8).contains(">1×<", ">100×<", "x='480' y='67' text-anchor='middle'>geometric mean 10<");
  }

  @Test
  void workloadsThatNeedAGateCountForTheLowestRatioButNotForTheMean() throws IOException {
    Path results = Files.write(folder.resolve("results"),
        List.of(result("gang", 2000, 3), result("backlog", 2000, 200), result("churn", 2000, 4), result("openb", 2000, 16)));

    assertThat(report(results.toString())).isZero();

    assertThat(out.toString(StandardCharsets.UTF_8)).contains("| `gang` (gate) |", "| `backlog` (gate) |", "| `churn` |")
        .endsWith("The lowest ratio is 3.0 (`gang`), and the geometric mean of the 2 workloads with default gates is 8.0.\n");
  }

  @Test
  void rejectsFilesWithoutResults() throws IOException {
    assertThat(report(Files.writeString(folder.resolve("empty"), "").toString())).isEqualTo(2);
    assertThat(report(Files.writeString(folder.resolve("other"), "{\"workloads\":2}").toString())).isEqualTo(2);
    assertThat(report(folder.resolve("missing").toString())).isEqualTo(2);

    assertThat(out.toString(StandardCharsets.UTF_8)).contains("has no results", "is not a workload's result", "cannot read or write");
  }
}
