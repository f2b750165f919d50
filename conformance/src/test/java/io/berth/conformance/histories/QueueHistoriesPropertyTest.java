package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A few histories with queues; {@code conformance/histories --with queues} runs any number. */
@Tag("slow")
@Tag("queues")
final class QueueHistoriesPropertyTest {
  @ParameterizedTest
  @ValueSource(strings = {"queues", "preemption,queues", "queues,quotas"})
  void everyRuleHolds(String themes) {
    var histories = new FailureSearch(themes);
    for (long seed = 1; seed <= Sweep.share(5); seed++) {
      assertThat(histories.apply(seed)).as("conformance/histories --with %s --count 1 --seed %d", themes, seed).isEmpty();
    }
  }
}
