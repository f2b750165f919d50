package io.berth.conformance.histories;

import io.berth.scenario.World;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.room.RoomTracker;
import io.berth.services.internal.state.MemoryStorage;
import io.berth.services.internal.state.StoredState;

/** Passes the stored state from each scheduler of a history to the next, as {@code berth run} does. */
final class StateKeeper implements WorldObserver {
  private final MemoryStorage storage = new MemoryStorage();

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    StoredState.of(((RoomTracker) scheduler.room()).handle()).keepIn(storage);
  }
}
