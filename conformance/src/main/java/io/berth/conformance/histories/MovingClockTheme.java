package io.berth.conformance.histories;

import io.berth.scenario.World;
import io.berth.scenario.internal.SchedulerClock;
import io.berth.scenario.internal.WorldAccess;
import io.berth.simulator.internal.MovingClock;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Histories in which the scheduler has a {@link MovingClock}. It adds no steps, so a seed has the same ones as without this theme. */
record MovingClockTheme() implements Theme {
  static final String NAME = "moving-clock";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 4;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new ThemeRun() {
      @Override
      public void begin(World world) {
        WorldAccess.get().observe(world, new SchedulerClock(new MovingClock(world.time())));
      }

      // A timer is a millisecond late, and the reads before it add up to a few more.
      @Override
      public Duration lateness() {
        return Duration.ofMillis(10);
      }
    };
  }
}
