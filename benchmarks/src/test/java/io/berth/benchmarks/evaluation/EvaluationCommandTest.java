package io.berth.benchmarks.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.simulator.trace.TraceStatistics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class EvaluationCommandTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final List<String> made = Collections.synchronizedList(new ArrayList<>());
  @TempDir private Path directory;

  /** The baseline's usage is 80 % plus the seed, and the plugin adds the seed again. */
  private Outcome fakeRun(Experiment experiment) {
    String key = experiment.key();
    made.add(key);
    int seed = Integer.parseInt(key.substring(key.lastIndexOf(',') + 1));
    double usage = (80 + seed * (key.contains("default") ? 1 : 2)) / 100.0;
    return new Outcome(0.9, new TraceStatistics(7201, usage, 0, 0, new TreeMap<>()), 0, 0, 0, 0, 0, 0);
  }

  private int run(String... args) {
    output.reset();
    made.clear();
    var out = new PrintStream(output, true, StandardCharsets.UTF_8);
    return new CommandLine(new EvaluationCommand(out, out, this::fakeRun))
        .execute(Stream.concat(Stream.of("--out", directory.toString()), Stream.of(args)).toArray(String[]::new));
  }

  private String printed() {
    return output.toString(StandardCharsets.UTF_8);
  }

  @Tag("slow")
  @Test
  void aTableHasPairedDifferencesAsTextCsvAndSvg() throws Exception {
    assertThat(run("--table", "5")).isZero();
    assertThat(printed()).contains("3.0 ± 1.6", "450 new runs");
    assertThat(Files.readAllLines(directory.resolve("table-5.csv")))
        .hasSize(1 + 84)
        .contains("5,periodic 8 s,all,16,4,1.50,0.80,3.00,1.58,0.33,2.67,above");
    var svg = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(directory.resolve("table-5.svg").toFile());
    assertThat(svg.getElementsByTagName("circle").getLength()).as("the legend, and a mean and five seeds a cell").isEqualTo(2 + 84 * 6);
  }

  @Tag("slow")
  @Test
  void resumingRepeatsOnlyRunsWhoseConstantsDiffer() {
    run("--table", "5,7");
    assertThat(made).hasSize(450);
    run("--table", "9", "--resume", "--set", "solve-ms=700");
    assertThat(made).isEmpty();
    run("--table", "9", "--resume", "--set", "release=timeout");
    assertThat(made).hasSize(420).allMatch(key -> key.startsWith("release=timeout,"));
    assertThat(printed()).contains("(release=timeout)");
    run("--table", "9");
    assertThat(made).hasSize(450);
  }

  @Tag("slow")
  @Test
  void thePublishedPageAndPlotFollowFromThePublishedRuns() throws IOException {
    Path folder = Path.of("opsche-evaluation");
    String published = Files.readString(folder.resolve("README.md"));
    Path page = Files.writeString(directory.resolve("page.md"), published.replaceAll("(?s)(<!-- headline -->).*?(<!-- end)", "$1$2"));
    Files.copy(folder.resolve("runs.csv"), directory.resolve("runs.csv"));
    run("--headline", "--authors", "--table", "1,2,3,4", "--resume", "--page", page.toString());
    assertThat(made).isEmpty();
    assertThat(Files.readString(page)).isEqualTo(published).contains(printed().lines().reduce((first, last) -> last).orElseThrow());
    assertThat(directory.resolve("cells.svg")).hasSameBinaryContentAs(folder.resolve("cells.svg"));
  }

  @Tag("slow")
  @Test
  void theAblationsAndVariationsWriteTheirFiles() {
    assertThat(run("--table", "2,3,4,18", "--sensitivity")).isZero();
    assertThat(directory.toFile().list()).contains("table-2.svg", "table-3.csv", "table-4.md", "table-18.svg", "sensitivity.csv");
    assertThat(printed()).contains("533.9 / 0.0", "stable-queue 16 s blocking, p4", "hold=plan-nodes");
    assertThat(made).doesNotHaveDuplicates().noneMatch(key -> key.contains(",false,1,"));
  }

  @Tag("slow")
  @Test
  void aMissedClaimFailsTheHeadline() {
    assertThat(run("--headline")).isEqualTo(1);
    assertThat(printed()).contains("FAIL latency (ms), 1 priority, periodic").containsPattern("\\d+ passed, [1-9]\\d* failed\\R\\z");
  }

  @Test
  void invalidInputIsRefusedBeforeAnyRun() throws IOException {
    assertRefused("give --headline");
    assertRefused("--table takes 1 to 24, not 25", "--table", "5,25");
    assertRefused("release takes converged or timeout, not 'late'", "--all", "--set", "release=late");
    assertRefused("solve-ms takes a whole number from 0 to 16000", "--all", "--set", "solve-ms=-1");
    assertRefused("unknown parameter 'speed'", "--all", "--set", "speed=1");
    Files.writeString(directory.resolve("runs.csv"), Experiment.KEY_COLUMNS + "," + Outcome.COLUMNS + "\n,default,true,1,16,4,1,0.9\n");
    assertRefused("line 2: malformed run", "--all", "--resume");
  }

  private void assertRefused(String message, String... args) {
    assertThat(run(args)).isEqualTo(2);
    assertThat(printed()).contains(message);
    assertThat(made).isEmpty();
  }
}
