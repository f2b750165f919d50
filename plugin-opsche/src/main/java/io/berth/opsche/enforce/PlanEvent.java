package io.berth.opsche.enforce;

import io.berth.opsche.plan.Plan;

/**
 * A run's entry into a state.
 *
 * @param run the run's number, counted from 1 since the scheduler's start
 * @param state the new state, never {@link PlanState#IDLE}
 * @param plan the plan; empty unless the run has reached {@link PlanState#EVICTING}
 * @param reason the cause of an end other than {@link PlanState#DONE}; otherwise empty
 */
public record PlanEvent(long run, PlanState state, Plan plan, String reason) {}
