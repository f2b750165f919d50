package io.berth.solver.cpsat;

import com.google.ortools.sat.Literal;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The choices for one pod, of which exactly one is true.
 *
 * @param home the index of the pod's node; negative for a pending pod
 * @param arrivals the literal for each other node that the pod may go to, by ascending index
 */
record PodVariables(SnapshotPod pod, int home, Literal stays, Literal unplaced, Map<Integer, Literal> arrivals) {
  /** Calls the action with each node that the pod may end on. */
  void forEachPosition(BiConsumer<Integer, Literal> action) {
    if (home >= 0) {
      action.accept(home, stays);
    }
    arrivals.forEach(action);
  }
}
