package io.berth.opsche.enforce;

/** A callback for the life of each run, for timelines and tests. Called on the scheduler's thread; an exception is logged. */
@FunctionalInterface
public interface PlanObserver {
  /** Observes nothing. */
  PlanObserver NONE = event -> {};

  /** Called when a run enters a state, before it acts in that state. */
  void changed(PlanEvent event);
}
