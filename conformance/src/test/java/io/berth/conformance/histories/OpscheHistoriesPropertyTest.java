package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.enforce.PlanState;
import io.berth.testkit.internal.Sweep;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few histories with plans; {@code conformance/histories --with opsche} runs any number. */
@Tag("plans")
final class OpscheHistoriesPropertyTest {
  private static HistoryRun.Result run(long seed) {
    return HistoryRun.of(HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named("opsche"))));
  }

  @Tag("slow")
  @Test
  void everyRuleHoldsWhileRunsEndInEveryWay() {
    Set<String> cases = new TreeSet<>();
    for (long seed = 1; seed <= Sweep.share(72); seed++) {
      HistoryRun.Result result = run(seed);
      assertThat(result.message()).as("conformance/histories --with opsche --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    if (Sweep.isWhole()) {
      Stream.of(PlanState.values()).filter(PlanState::isEnd)
          .forEach(end -> assertThat(cases).as("%s", end).anyMatch(name -> name.startsWith("runs ended") && name.contains(": " + end)));
      assertThat(cases).contains("evictions: Evicted", "pods placed by a plan", "restarts while evicting");
    }
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    HistoryRun.Result first = run(3);
    assertThat(run(3)).isEqualTo(first);
  }
}
