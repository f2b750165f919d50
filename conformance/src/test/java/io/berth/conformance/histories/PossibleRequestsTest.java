package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PossibleRequestsTest {
  private static List<Map<String, Long>> cpus(long... amounts) {
    return LongStream.of(amounts).mapToObj(amount -> Map.of("cpu", amount)).toList();
  }

  @Test
  void everySumComesOnceAndFewerPodsComeFirst() {
    assertThat(new PossibleRequests(Map.of("cpu", 100L), cpus(1, 10, 1))).toIterable()
        .containsExactlyElementsOf(cpus(100, 90, 99, 89, 98, 88));
  }

  @Test
  void manyDifferentPodsGiveALimitedNumberOfChoices() {
    assertThat(new PossibleRequests(Map.of("cpu", 10_000L), cpus(LongStream.range(1, 60).toArray()))).toIterable().hasSize(50_000);
  }
}
