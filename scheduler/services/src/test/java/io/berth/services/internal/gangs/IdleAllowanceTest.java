package io.berth.services.internal.gangs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A gang may keep room idle for 30 minutes, and gets back one minute every ten minutes. */
class IdleAllowanceTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final IdleAllowance allowance = new IdleAllowance();

  private Duration leftAfterMinutes(String gang, long minutes) {
    Instant now = START.plus(Duration.ofMinutes(minutes));
    return Duration.between(now, allowance.spentAt(gang, now));
  }

  @Test
  void tenIdleMinutesAreRefilledAHundredMinutesAfterTheyBegan() {
    allowance.spend("train", START, START.plus(Duration.ofMinutes(10)));

    assertThat(leftAfterMinutes("train", 10)).hasMinutes(21);
    assertThat(leftAfterMinutes("train", 100)).hasMinutes(30);
    assertThat(leftAfterMinutes("train", 1000)).hasMinutes(30);
    assertThat(leftAfterMinutes("other", 10)).hasMinutes(30);
  }
}
