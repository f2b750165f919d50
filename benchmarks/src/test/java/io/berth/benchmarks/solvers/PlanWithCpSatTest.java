package io.berth.benchmarks.solvers;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code berth plan --solver cpsat}. This is the only module that has both the command and OR-Tools. */
@Tag("slow")
class PlanWithCpSatTest {
  private static String plan(String arguments) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    assertThat(Berth.command().execute(out, out, ("plan " + arguments).split(" ", -1))).as("%s", text).isZero();
    return text.toString();
  }

  @Test
  void theGuideShowsTheRealOutput() throws IOException {
    String arguments = "examples/manifests/fragmented --solver cpsat --time-limit 1m";
    assertThat(Files.readString(Path.of("../docs/features/solvers.md"))).contains(arguments + "\n" + plan("../" + arguments) + "```");
  }

  @Test
  void plansWithSharedDevicesAreProven() {
    String arguments = "../app/src/test/resources/plan/shared-gpus.yaml --solver cpsat --time-limit 10m";
    assertThat(plan(arguments + " -o yaml")).contains("can be placed with 1 move", "provenOptimal: true");
    assertThat(plan(arguments + " --max-moves 0")).contains("No plan found", "Proven optimal");
  }
}
