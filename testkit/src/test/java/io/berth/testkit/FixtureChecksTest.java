package io.berth.testkit;

import static io.berth.testkit.Fixtures.container;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FixtureChecksTest {
  private static List<String> printedBy(Runnable action) {
    PrintStream original = System.err;
    var printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      action.run();
    } finally {
      System.setErr(original);
    }
    return printed.toString(UTF_8).lines().toList();
  }

  @Test
  void eachValueThatASchedulerWouldIgnoreGetsOneWarningWithTheRemedy() {
    List<String> lines = printedBy(() -> {
      pod("p").request("tpu", "1").request("tpu", "2").phase("running").preemptionPolicy("never").restartPolicy("onFailure")
          .toleration("k", "v", "noExecute").spreadConstraint(1, "zone", "doNotSchedule", matching("app", "web"));
      node("n").resource("Memory", "1Gi").taint("k", "v", "noSchedule");
      container("c").restartPolicy("always");
      pdb("b").unhealthyPodEvictionPolicy("alwaysAllow");
    });

    assertThat(lines).allMatch(line -> line.startsWith("Fixtures: ") && line.contains("; use ")).map(line -> line.split("\"", -1)[1])
        .containsExactly("tpu", "running", "never", "onFailure", "noExecute", "doNotSchedule", "Memory", "noSchedule", "always",
            "alwaysAllow");
  }

  @Test
  void validValuesPrintNothing() {
    assertThat(printedBy(() -> {
      pod("p").req("cpu", "1", "hugepages-2Mi", "2Mi", "nvidia.com/gpu", "1").phase("Running").toleration("k", "v", "");
      node("n").pods(3).taint("k", "", "PreferNoSchedule");
    })).isEmpty();
  }
}
