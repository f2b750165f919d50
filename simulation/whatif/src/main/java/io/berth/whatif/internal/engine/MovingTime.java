package io.berth.whatif.internal.engine;

import io.berth.scheduler.SchedulerBuilder;
import io.berth.simulator.internal.BusyLoopCheck;
import io.berth.simulator.internal.MovingClock;
import java.util.function.Consumer;

/**
 * Gives the scheduler of a simulation a {@link MovingClock}, and ends the run if the scheduler spins. It serves the judges, which set the
 * system property {@value #PROPERTY}.
 */
final class MovingTime {
  private static final String PROPERTY = "berth.internal.movingClock";

  private MovingTime() {}

  /** Returns the settings for each scheduler of the assembly. They change nothing unless the property is set. */
  static Consumer<SchedulerBuilder> settingsFor(Assembly assembly) {
    if (!Boolean.getBoolean(PROPERTY)) {
      return scheduler -> {};
    }
    var clock = new MovingClock(assembly.time());
    var check = new BusyLoopCheck(assembly.time(), assembly.cluster());
    return scheduler -> scheduler.timers(clock).schedulingExecutor(task -> assembly.execute(() -> {
      if (check.countTask()) {
        throw new IllegalStateException("the scheduler is in a busy loop: " + check.message());
      }
      task.run();
    }));
  }
}
