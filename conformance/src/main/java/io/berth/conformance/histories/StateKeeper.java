package io.berth.conformance.histories;

import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.internal.state.MemoryStorage;
import io.berth.framework.internal.state.StoredState;
import io.berth.scenario.World;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;

/** Passes the stored state from each scheduler of a history to the next, as {@code berth run} does. */
final class StateKeeper implements WorldObserver {
  private final MemoryStorage storage = new MemoryStorage();

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    StoredState.of(((RoomTracker) scheduler.room()).handle()).keepIn(storage);
  }
}
