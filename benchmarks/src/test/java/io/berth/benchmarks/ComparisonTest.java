package io.berth.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ComparisonTest {
  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** A program that prints its arguments to a file, and the lines given here in turn, one a call. */
  private String program(String name, String... lines) throws IOException {
    Path calls = folder.resolve(name + ".calls");
    Files.writeString(calls, "");
    StringBuilder script = new StringBuilder("#!/bin/sh\necho \"$@\" >> " + calls + "\ncase $(grep -c ^ " + calls + ") in\n");
    for (int i = 0; i < lines.length; i++) {
      script.append("*").append(i + 1).append(") echo '").append(lines[i]).append("' ;;\n");
    }
    Path file = folder.resolve(name);
    Files.writeString(file, script.append("esac\n"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return file.toString();
  }

  /** Returns the line of a run of upstream in which so many pods were bound, and all of them unless it was stopped. */
  private static String upstream(boolean finished, int bound, double seconds) {
    return new JsonMapper().writeValueAsString(Map.of("finished", finished, "attempted", bound, "bound", bound, "batched", bound / 2,
        "seconds", seconds, "podsPerSecond", bound / seconds, "cpuMicrosPerPod", 900));
  }

  private static String ours(int bound, int cpu, Integer... rates) {
    return new JsonMapper()
        .writeValueAsString(Map.of("bound", bound, "rates", rates, "coldPodsPerSecond", 100, "cpuMicrosPerPod", cpu, "warmups", 4));
  }

  private List<String> calls(String name) throws IOException {
    return Files.readAllLines(folder.resolve(name + ".calls")).stream().map(line -> line.replaceFirst("-input \\S+ ", "")).toList();
  }

  private List<String> printed() {
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private int compare(String... args) throws InterruptedException {
    return Comparison.run(
        args, new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @Test
  void theBetterModeCountsAndItsFinishedTrialIsTheFirstRun() throws Exception {
    String perf = program("perf", upstream(true, 100, 1), upstream(false, 50, 2), upstream(true, 100, 2), upstream(true, 100, 0.5));
    String run = program("run", ours(100, 30, 400, 600, 500));

    assertThat(compare("basic", "--perf", perf, "--run", run, "--nodes", "3", "--pods", "100")).isZero();

    assertThat(printed().stream().map(Row::fromJson))
        .containsExactly(new Row("basic", 3, 100, 100, 3, "batching", 0.5, 5, 2, 12, 1, 500, 100, 100, 30, 0, 900, null));
    assertThat(calls("perf"))
        .containsExactly("-batching=true -seconds 10", "-batching=false -seconds 2", "-batching=true -seconds 0",
            "-batching=true -seconds 0");
    assertThat(calls("run")).containsExactly("basic --nodes 3 --pods 100 --runs 3");
  }

  @Test
  void bothSidesGetTheWholeGangsThatUpstreamReachedInTime() throws Exception {
    String perf = program("perf", upstream(false, 30, 2), upstream(false, 12, 1), upstream(false, 40, 2), upstream(true, 42, 2));
    String run = program("run", ours(42, 30, 420));

    assertThat(compare("gang", "--perf", perf, "--run", run, "--nodes", "3", "--pods", "90", "--runs", "1", "--seconds", "2")).isZero();

    assertThat(printed().get(0)).contains("\"pods\":42,\"fullPods\":90", "\"mode\":\"defaults\"", "\"ratio\":20.0");
    assertThat(calls("perf")).containsExactly("-batching=true -seconds 2", "-batching=false -seconds 1", "-batching=false -seconds 2",
        "-batching=false -seconds 0");
    assertThat(calls("run")).containsExactly("gang --nodes 3 --pods 42 --runs 1");
  }

  @Tag("slow")
  @Test
  void theStoppedTrialOfABacklogIsTheFirstRun() throws Exception {
    String perf = program("perf", upstream(false, 8, 8), upstream(true, 8, 4));
    String run = program("run", ours(8, 30, 15, 15));

    assertThat(compare("gang-backlog", "--perf", perf, "--run", run, "--nodes", "50", "--pods", "40", "--runs", "2")).isZero();

    assertThat(printed().get(0)).contains("\"pods\":8,\"fullPods\":40", "\"ratio\":10.0");
    assertThat(calls("perf")).containsExactly("-batching=false -seconds 10", "-batching=false -seconds 0");
  }

  @Test
  void aBaselineIsComparedByProcessorTimeAfterTheSameWarmUp() throws Exception {
    String perf = program("perf", upstream(true, 7, 1));
    String run = program("run", ours(7, 30, 400));
    String old = program("old", ours(7, 120, 400));

    assertThat(compare("spread", "--perf", perf, "--run", run, "--baseline", old, "--nodes", "3", "--pods", "7", "--runs", "1")).isZero();

    assertThat(printed().get(0)).contains("\"cpuRatioToBaseline\":0.25");
    assertThat(calls("old")).containsExactly("spread --nodes 3 --pods 7 --runs 1 --warmups 4");
  }

  @Test
  void aWorkloadWithUnboundPodsFailsAndTheOthersAreSavedAndSummarised() throws Exception {
    String perf = program("perf", upstream(true, 7, 1), upstream(true, 7, 1), upstream(true, 7, 1));
    String run = program("run", ours(7, 30, 56), ours(6, 30, 400), ours(7, 30, 14));
    Path saved = folder.resolve("saved");

    assertThat(compare("spread", "dra", "volumes", "--perf", perf, "--run", run, "--nodes", "3", "--pods", "7", "--runs", "1",
        "--out", saved.toString())).isEqualTo(1);

    assertThat(err.toString(StandardCharsets.UTF_8)).contains("dra: of 7 pods, upstream bound 7 and Berth 6");
    assertThat(Files.readAllLines(saved)).isEqualTo(printed().subList(0, 2));
    assertThat(printed().get(2)).isEqualTo("{\"workloads\":2,\"lowest\":\"volumes\",\"lowestRatio\":2.0,\"geometricMean\":4.0}");
  }

  @Test
  void wrongCommandLinesAreToldBeforeAnythingRuns() throws Exception {
    assertThat(compare("basic", "--perf", "p", "--run", "r", "--runs", "0")).isEqualTo(2);
    assertThat(compare("--perf", "p", "--run", "r")).isEqualTo(2);

    assertThat(err.toString(StandardCharsets.UTF_8).lines())
        .containsExactly(
            "benchmarks/compare: --runs needs a number from 1, not 0",
            "benchmarks/compare: give --all, or name workloads: " + Workloads.names());
  }
}
