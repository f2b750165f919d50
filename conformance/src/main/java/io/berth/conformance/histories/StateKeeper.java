package io.berth.conformance.histories;

import io.berth.scenario.World;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.MemoryStorage;

/** Passes the stored state from each scheduler of a history to the next, as {@code berth run} does. */
final class StateKeeper implements WorldObserver {
  private final MemoryStorage storage = new MemoryStorage();

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    SchedulerServices.of(scheduler.room()).storedState.keepIn(storage);
  }
}
