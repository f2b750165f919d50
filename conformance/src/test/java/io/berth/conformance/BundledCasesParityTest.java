package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("plugins")
class BundledCasesParityTest {

  @ParameterizedTest
  @CsvSource({
    "allocator, 785, 0", "cel, 71, 0", "expressions, 3000, 0", "podrequests, 400, 0", "filterscore, 200, 0", "hints, 361, 0",
    "volumes, 440, 0",
    "preemption, 300, 0", "messages, 150, 0", "timeline, 60, 0", "claimnomination, 179, 21", "podgroups, 500, 0",
    "nodeallocatable, 300, 0", "jobs, 300, 0", "tainteviction, 200, 0"
  })
  void agreesWithUpstreamOnEveryBundledCase(String suite, int passed, int leftOut) throws IOException {
    var out = new ByteArrayOutputStream();
    var report = new Report(new PrintStream(out, true, StandardCharsets.UTF_8));
    SuiteKind kind = SuiteKind.named(suite).orElseThrow();
    for (String file : kind.bundled()) {
      try (InputStream in = SuiteKind.open(file)) {
        new Runner(kind, report).run(in, Sweep.share(passed + leftOut));
      }
    }
    assertThat(report.failed()).as(out.toString(StandardCharsets.UTF_8)).isZero();
    assertThat(report.passed()).isPositive();
    if (Sweep.isWhole()) {
      assertThat(report.passed()).isEqualTo(passed);
      assertThat(report.leftOut()).isEqualTo(leftOut);
    }
  }

  /** A pod that preempts twice, rivals on one node, and a partitioned card whose claim settles. */
  @Test
  void agreesWithUpstreamOnRareScriptsOfOtherSeeds() throws IOException {
    var out = new ByteArrayOutputStream();
    var report = new Report(new PrintStream(out, true, StandardCharsets.UTF_8));
    try (InputStream in = getClass().getResourceAsStream("/claimnomination-rare.json.gz")) {
      new Runner(SuiteKind.named("claimnomination").orElseThrow(), report).run(in);
    }
    assertThat(report.passed()).as(out.toString(StandardCharsets.UTF_8)).isEqualTo(3);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("1 scripts agree until a second preemptor");
  }
}
