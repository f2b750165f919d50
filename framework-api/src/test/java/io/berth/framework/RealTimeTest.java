package io.berth.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class RealTimeTest {
  @Test
  void aDelayOfCenturiesIsAcceptedAndDoesNotEnd() {
    var executor = new ScheduledThreadPoolExecutor(1);

    new RealTime(executor).schedule(Duration.ofDays(400 * 365), () -> {});

    assertThat(executor.shutdownNow()).hasSize(1);
  }
}
