package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import java.util.ArrayList;
import java.util.List;

/** The remedies that come before a plan. Only tenant queues have any: room that is coming free, a reclaim and a preemption. */
public final class RemedyOrder {
  private final List<Runnable> beforeCycle = new ArrayList<>();

  private RemedyOrder() {}

  /** Returns the instance of the handle's scheduler. */
  public static RemedyOrder of(Handle handle) {
    return handle.shared(RemedyOrder.class, RemedyOrder::new);
  }

  /** Adds an action that runs before each scheduling cycle. Call it while plugins are created. */
  public void beforeEachCycle(Runnable action) {
    beforeCycle.add(action);
  }

  public void cycleBegins() {
    beforeCycle.forEach(Runnable::run);
  }
}
