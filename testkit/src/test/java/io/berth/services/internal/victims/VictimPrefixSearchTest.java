package io.berth.services.internal.victims;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VictimPrefixSearchTest {
  private static final List<Integer> PODS = IntStream.range(0, 12).boxed().toList();

  @Test
  void theShortestPrefixIsFoundFromAnyLikelyLength() {
    for (int likely = 0; likely <= PODS.size() + 1; likely++) {
      for (int length = 0; length <= PODS.size(); length++) {
        int needed = length;
        assertThat(VictimPrefixSearch.shortest(PODS, likely, prefix -> prefix.size() >= needed)).hasSize(needed);
      }
      assertThat(VictimPrefixSearch.shortest(PODS, likely, prefix -> false)).isNull();
    }
  }

  @Test
  void aRightGuessTakesTwoProbes() {
    List<Integer> probes = new ArrayList<>();
    VictimPrefixSearch.shortest(PODS, 7, prefix -> probes.add(prefix.size()) && prefix.size() >= 7);
    assertThat(probes).containsExactly(7, 6);
  }
}
