package io.berth.resize.fairshare;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ShareAmountsPropertyTest {
  private static final List<BigDecimal> EDGES = Stream.of("0", "0.0", "1", "-1", "2.00", "0.1", "0.2", "0.3", "1.00000000000000000001",
      "1e-400", "9007199254740991", "9007199254740992", "9007199254740993", "-9007199254740991", "1e19", "1e400", "2e400")
      .map(BigDecimal::new).toList();

  @ParameterizedTest
  @EnumSource
  void agreesWithDecimalsWhereDoublesRound(QueueResource resource) {
    for (BigDecimal a : EDGES) {
      for (BigDecimal b : EDGES) {
        ShareAmounts first = ShareAmounts.of(each -> each == resource ? a : BigDecimal.ONE);
        ShareAmounts second = ShareAmounts.of(each -> each == resource ? b : BigDecimal.ONE);
        assertThat(first.plus(second).get(resource)).isEqualByComparingTo(a.add(b));
        assertThat(first.minus(second).get(resource)).isEqualByComparingTo(a.subtract(b));
        assertThat(first.isWithin(second)).as("%s <= %s", a, b).isEqualTo(a.compareTo(b) <= 0);
        assertThat(first.has(resource)).as("%s > 0", a).isEqualTo(a.signum() > 0);
      }
    }
  }
}
