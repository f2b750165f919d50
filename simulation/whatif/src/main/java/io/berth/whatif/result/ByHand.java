package io.berth.whatif.result;

import java.util.List;

/**
 * The outcome of carrying a plan out by hand, as played in a simulation with the controllers and the ordinary scheduler.
 *
 * @param reason why the plan is uncertain or fails; empty if it comes true
 * @param steps the steps that were played
 */
public record ByHand(Verdict verdict, String reason, List<ManualStep> steps) {
  /** Copies the list. */
  public ByHand {
    steps = List.copyOf(steps);
  }

  /** The verdicts on a plan's steps. */
  public enum Verdict {
    /** The simulation reached the goal, and the steps leave the scheduler no choice that could spoil it. */
    COMES_TRUE,
    /** The simulation reached the goal, but another order of pods or choice among nodes might not. */
    UNCERTAIN,
    /** The simulation did not reach the goal. */
    FAILS
  }
}
