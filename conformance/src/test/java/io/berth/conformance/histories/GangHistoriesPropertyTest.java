package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few histories with gangs; {@code conformance/histories --with groups} runs any number. */
@Tag("slow")
@Tag("gangs")
final class GangHistoriesPropertyTest {
  @Test
  void everyRuleHoldsWhileGangsArePlacedAndWait() {
    Set<String> cases = new TreeSet<>();
    for (long seed = 1; seed <= Sweep.share(15); seed++) {
      HistoryRun.Result result = run(seed, "groups");
      assertThat(result.message()).as("conformance/histories --with groups --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    if (Sweep.isWhole()) {
      assertThat(cases).contains("gangs bound", "gangs placed with a topology or subgroups", "waiting gangs compared with the free room");
    }
  }

  private static HistoryRun.Result run(long seed, String themes) {
    return HistoryRun.of(HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes))));
  }
}
