package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few histories with every theme; {@code conformance/histories --with all} runs any number. */
@Tag("slow")
final class AllThemesPropertyTest {
  @Test
  void everyRuleHoldsWhileTheMechanismsEvictTogether() {
    Set<String> cases = new TreeSet<>();
    // Few of these histories reach a reclaim with victims, so the whole sweep goes on until one has.
    for (long seed = 1; seed <= Sweep.share(10) || (Sweep.isWhole() && seed <= 30 && !cases.contains("victims: reclaim")); seed++) {
      HistoryRun.Result result = run(seed, "all");
      assertThat(result.message()).as("conformance/histories --with all --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    if (Sweep.isWhole()) {
      assertThat(cases).contains("victims: preemption", "victims: reclaim", "requests whose winners ran");
    }
  }

  private static HistoryRun.Result run(long seed, String themes) {
    return HistoryRun.of(HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes))));
  }
}
