package io.berth.simulator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.simulator.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MovingClockTest {
  private final VirtualTime time = VirtualTime.create();
  private final Instant start = time.now();
  private final MovingClock clock = new MovingClock(time);

  @Test
  void eachReadIsLaterWhileTheSimulationStandsStill() {
    assertThat(Stream.generate(clock::now).limit(3)).containsExactly(start.plusNanos(1_000), start.plusNanos(2_000),
        start.plusNanos(3_000));
    assertThat(time.now()).isEqualTo(start);
  }

  @Test
  void theLeadEndsWhenTheSimulationCatchesUp() {
    assertThat(Stream.generate(clock::now).limit(1_000)).endsWith(start.plusMillis(1));
    time.advance(Duration.ofSeconds(1));

    assertThat(clock.now()).isEqualTo(start.plusSeconds(1).plusNanos(1_000));
  }

  @Test
  void timersFireLateAndInTheirOrder() {
    List<String> fired = new ArrayList<>();
    clock.schedule(Duration.ofSeconds(1), () -> fired.add("first"));
    clock.schedule(Duration.ofSeconds(1), () -> fired.add("second"));

    time.advance(Duration.ofMillis(1_001));
    assertThat(fired).isEmpty();
    time.advance(Duration.ofMillis(1));
    assertThat(fired).containsExactly("first", "second");
  }
}
