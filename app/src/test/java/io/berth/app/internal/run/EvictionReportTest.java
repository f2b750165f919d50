package io.berth.app.internal.run;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.RecordingMetrics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("preemption")
class EvictionReportTest {
  @Test
  void evictionsWithoutARequestAreCountedByCause() {
    var metrics = new RecordingMetrics();
    var report = new EvictionReport(metrics);

    report.evictedWithoutRequest(pod("survivor").on("n").info(), null, "");
    report.evictedWithoutRequest(pod("low").on("n").info(), pod("high").info(), "");

    assertThat(metrics.value("berth_evictions_total", "stale_gang")).isOne();
    assertThat(metrics.value("berth_evictions_total", "preemption")).isOne();
  }
}
