package io.berth.scenario;

import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerInvariants;

/**
 * The scheduler's own invariants: cache, queue and nominator agree with themselves and with each other.
 *
 * <p>A check visits each node and pod. So in a large cluster, it follows only some of the events, and the end of each step.
 */
final class EngineInvariants implements WorldObserver {
  /** With up to this many nodes and pods, each event is checked. */
  private static final int SMALL_CLUSTER = 250;
  /** In a larger cluster, each event pays for the check of this many nodes and pods. */
  private static final int OBJECTS_PER_EVENT = 10;

  private int uncheckedEvents;

  @Override
  public void afterEvent(World world) {
    uncheckedEvents++;
    KnownCluster known = world.known();
    int objects = known == null ? 0 : known.nodes().size() + known.pods().size();
    if (objects <= SMALL_CLUSTER || objects <= uncheckedEvents * OBJECTS_PER_EVENT) {
      check(world);
    }
  }

  /** Checks the present state, unless that has been done. */
  void check(World world) {
    Scheduler scheduler = world.scheduler();
    if (scheduler != null && uncheckedEvents > 0) {
      SchedulerInvariants.violations(scheduler).forEach(violation -> world.violated("engine", violation));
    }
    uncheckedEvents = 0;
  }
}
