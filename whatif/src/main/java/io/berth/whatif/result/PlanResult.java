package io.berth.whatif.result;

import io.berth.opsche.plan.Plan;
import java.util.Optional;

/** The pod moves that reach a goal. */
public interface PlanResult extends Answer {
  /** Returns the moves, evictions and placements; an empty plan if none was found. */
  Plan plan();

  /** Returns the reason if the solver failed or its plan was rejected. Finding no plan is not a failure. */
  Optional<String> failure();
}
