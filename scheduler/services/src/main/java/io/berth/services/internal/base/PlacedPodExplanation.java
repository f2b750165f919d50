package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.StateKey;

/** Marks the cycle state in which a placed pod is explained. Plugins then count the claims that only this pod holds as released. */
public final class PlacedPodExplanation {
  private static final StateKey.Immutable<Boolean> KEY = StateKey.ofImmutable("PlacedPodExplanation");

  private PlacedPodExplanation() {}

  public static CycleState newState() {
    var state = new CycleState();
    state.write(KEY, true);
    return state;
  }

  public static boolean isMarked(CycleState state) {
    return state.find(KEY) != null;
  }
}
