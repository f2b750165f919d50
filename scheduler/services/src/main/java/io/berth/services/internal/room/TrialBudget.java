package io.berth.services.internal.room;

/** The work that trials may do, in counted steps. A step is about one node filtered. */
public interface TrialBudget {
  TrialBudget UNLIMITED = steps -> {};

  /** The steps for taking a pod off its node. */
  int TO_REMOVE = 5;

  /** The steps for running PreFilter and placing the pod. */
  int TO_PLACE = 20;

  /** Is called for each step of a trial. */
  void spend(long steps);

  /** Returns whether the search for a gang must give up instead of backtracking. */
  default boolean isSpent() {
    return false;
  }
}
