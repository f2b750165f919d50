package io.berth.whatif.internal.engine;

import io.berth.scheduler.Scheduler;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.MemoryStorage;
import java.time.Duration;

/**
 * Kills the scheduler of a simulation, and starts another one with the stored state two seconds later. It serves the judge of promises,
 * which lists the times in the system property {@value #PROPERTY}, in milliseconds from the start.
 */
final class Restarts implements SimulationFeature {
  static final String PROPERTY = "berth.internal.restarts";
  private static final Duration OUTAGE = Duration.ofSeconds(2);

  private final Assembly assembly;
  private final Runnable buildScheduler;
  private MemoryStorage storage = new MemoryStorage();

  Restarts(Assembly assembly, Runnable buildScheduler) {
    this.assembly = assembly;
    this.buildScheduler = buildScheduler;
  }

  static boolean areRequested() {
    return !System.getProperty(PROPERTY, "").isEmpty();
  }

  @Override
  public void schedulerBuilt(Scheduler scheduler) {
    SchedulerServices.of(scheduler.room()).storedState.keepIn(storage);
  }

  @Override
  public void start() {
    for (String millis : System.getProperty(PROPERTY, "").split(",", -1)) {
      assembly.time().schedule(Duration.ofMillis(Long.parseLong(millis)), this::restart);
    }
  }

  private void restart() {
    storage = storage.copy();
    assembly.scheduler().closeNow();
    buildScheduler.run();
    assembly.time().schedule(OUTAGE, assembly::start);
  }
}
