package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A few histories with gangs; {@code conformance/histories --with groups} runs any number. */
final class GangHistoriesPropertyTest {
  @Test
  void everyRuleHoldsWhileGangsArePlacedAndWait() {
    Set<String> cases = new TreeSet<>();
    for (long seed = 1; seed <= 15; seed++) {
      HistoryRun.Result result = run(seed, "groups");
      assertThat(result.message()).as("conformance/histories --with groups --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    assertThat(cases).contains("gangs bound", "gangs placed with a topology or subgroups", "waiting gangs compared with the free room");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "317, a gang waits for its victim's volumes to be detached",
    "660, a preemptor waits for the victim of another queue's preemptor on its node",
    "1701, an elastic member reclaims although an earlier one cannot",
    "2408, a gang waits for its victim's devices that several nodes reach"
  })
  void gangsKeepTheRoomThatWasMadeForThem(long seed, String rule) {
    assertThat(run(seed, "dra,groups,opsche,preemption,profiles,queues,volumes,workloads").message()).as(rule).isEmpty();
  }

  private static HistoryRun.Result run(long seed, String themes) {
    return HistoryRun.of(HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes))));
  }
}
