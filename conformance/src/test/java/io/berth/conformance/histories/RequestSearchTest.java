package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestSearchTest {
  private static long closest(long wanted, long ofAllPods, LongStream doubtful) {
    var search = new RequestSearch(Map.of("cpu", ofAllPods), doubtful.mapToObj(amount -> Map.of("cpu", amount)).toList(),
        requests -> Math.abs(requireNonNull(requests.get("cpu")) - wanted));
    return requireNonNull(search.closest().get("cpu"));
  }

  @ParameterizedTest
  @CsvSource({"100, 100", "99, 99", "98, 98", "90, 90", "89, 89", "88, 88", "97, 98", "0, 88"})
  void onlyTheSumsOfDoubtfulPodsExplainAShare(long wanted, long found) {
    assertThat(closest(wanted, 100, LongStream.of(1, 10, 1))).isEqualTo(found);
  }

  @Test
  void manyHopelessPodsAreFoundAmongManyDifferentOnes() {
    assertThat(closest(9_000, 10_000, LongStream.range(1, 60))).isEqualTo(9_000);
  }

  @Test
  void theSearchEndsIfNoChoiceOfManyPodsExplainsTheShare() {
    assertThat(closest(9_001, 10_000, LongStream.range(1, 60).map(i -> 2 * i))).isIn(9_000L, 9_002L);
  }
}
