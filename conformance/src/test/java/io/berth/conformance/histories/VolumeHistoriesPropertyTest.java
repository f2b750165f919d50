package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few histories with volumes; {@code conformance/histories --with volumes} runs any number. */
@Tag("plugins")
final class VolumeHistoriesPropertyTest {
  @Tag("slow")
  @Test
  void everyRuleHoldsWhileClaimsAreBoundAndLimitsAreReached() {
    Set<String> cases = new TreeSet<>();
    for (long seed = 1; seed <= Sweep.share(15); seed++) {
      HistoryRun.Result result = HistoryRun.of(history(seed, "volumes"));
      assertThat(result.message()).as("conformance/histories --with volumes --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    if (Sweep.isWhole()) {
      assertThat(cases)
          .contains("existing volumes given to claims", "nodes at their attach limit", "placements with claims that were given up");
    }
  }

  @Test
  void volumesAndGangsLeaveTheOtherStepsOfASeedInPlace() {
    List<String> without = outline(history(7, "dra,opsche,preemption,profiles,queues,workloads"));
    assertThat(outline(history(7, "all"))).hasSizeGreaterThan(without.size()).containsSubsequence(without);
  }

  private static List<String> outline(History history) {
    return history.steps().stream().map(step -> step.after() + " " + step.action().getClass().getSimpleName()).toList();
  }

  private static History history(long seed, String themes) {
    return HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes)));
  }
}
