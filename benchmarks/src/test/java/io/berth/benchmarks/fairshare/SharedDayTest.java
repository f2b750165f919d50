package io.berth.benchmarks.fairshare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class SharedDayTest {
  @Test
  void departmentsGetTheirSharesWhileTheClusterHasRoom() {
    List<SharedDay.Department> departments = new SharedDay().play(Duration.ofMinutes(10));
    assertThat(departments).filteredOn(each -> each.from() == 0).hasSize(2)
        .allSatisfy(each -> assertThat(each.coreHours(SharedDay.Sample::used)).isPositive()
            .isCloseTo(each.coreHours(SharedDay.Sample::share), withinPercentage(10)));
    assertThat(DayPlot.svg(departments)).contains("serving: quota 96, weight 1").endsWith("</svg>\n");
  }
}
