package io.berth.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SamplesTest {
  @Test
  void theEmbeddedSchedulerPlacesOnePodAndSaysWhyNotTheOther() {
    assertThat(printedBy(() -> EmbeddedScheduler.main(new String[0])))
        .containsExactly(
            "default/db: Successfully assigned default/db to n1",
            "default/web: 0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: "
                + "1 No preemption victims found for incoming pod.");
  }

  @Test
  void aSchedulerOfOnesOwnSpreadsPodsEvenly() {
    assertThat(printedBy(() -> FewestPods.main(new String[0])))
        .hasSize(4)
        .filteredOn(line -> line.endsWith("-> node-a"))
        .hasSize(2);
  }

  @Test
  void aRuleOfOnesOwnProtectsPodsFromPreemptionAndItsReasonReachesThePod() {
    assertThat(printedBy(() -> ProtectedTenants.main(new String[0])))
        .containsExactly(
            "red/batch went for red/web",
            "blue/web waits: 0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: "
                + "1 No preemption victims found for incoming pod, 1 pods of namespace red are protected.");
  }

  @Tag("slow")
  @Test
  void theHeavyTailedLoadGivesTheSameFiguresOnEveryMachine() {
    assertThat(printedBy(() -> HeavyTailedLoad.main(new String[0]))).containsExactly("usage 84.1 %, 435 pods ran after 6.6 s, 1.8 wait");
  }

  private static String[] printedBy(Runnable sample) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (PrintStream capture = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
      System.setOut(capture);
      sample.run();
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8).lines().toArray(String[]::new);
  }
}
