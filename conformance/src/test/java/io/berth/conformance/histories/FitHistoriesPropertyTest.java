package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("questions")
final class FitHistoriesPropertyTest {
  @Test
  void theFitChecksPlacementsAndCountsHold() {
    var options = new HistoryGenerator.Options(8, true, Themes.named("fit,dra,volumes,queues"));
    Map<String, Long> counts = new TreeMap<>();
    for (long seed = 1; seed <= Sweep.share(5); seed++) {
      HistoryRun.Result result = HistoryRun.of(HistoryGenerator.of(seed, options));
      assertThat(result.passed()).as("seed %d: %s", seed, result.message()).isTrue();
      counts.putAll(result.counts());
    }

    if (Sweep.isWhole()) {
      assertThat(counts).containsKeys("fit check: placements evaluated", "fit check: counts compared, of none");
    }
  }
}
