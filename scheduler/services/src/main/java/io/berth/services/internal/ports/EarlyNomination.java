package io.berth.services.internal.ports;

import io.berth.framework.CycleState;
import io.berth.framework.StateKey;

/**
 * A Reserve plugin's request that a pod be nominated before its PreBind, and not only if that lasts. It is for work that the next leader
 * undoes if the pod is not bound. Only the nomination then keeps other pods from taking what the pod had.
 */
public final class EarlyNomination {
  private static final StateKey.Immutable<String> NODE = StateKey.ofImmutable("EarlyNomination");

  private EarlyNomination() {}

  /** Requests the nomination in case the pod of this cycle goes to the node. */
  public static void request(CycleState state, String nodeName) {
    state.write(NODE, nodeName);
  }

  public static boolean isRequested(CycleState state, String nodeName) {
    return nodeName.equals(state.find(NODE));
  }
}
