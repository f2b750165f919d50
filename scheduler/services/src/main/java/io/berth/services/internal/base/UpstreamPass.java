package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.StateKey;

/** Marks the cycle states of the first search for a Kubernetes group. A plugin must then accept no node that upstream would reject. */
public final class UpstreamPass {
  private static final StateKey.Immutable<Boolean> KEY = StateKey.ofImmutable("UpstreamPass");

  private UpstreamPass() {}

  /** Marks the state of a member. */
  public static void mark(CycleState state) {
    state.write(KEY, true);
  }

  /** Returns whether the state is marked. */
  public static boolean isMarked(CycleState state) {
    return state.find(KEY) != null;
  }
}
