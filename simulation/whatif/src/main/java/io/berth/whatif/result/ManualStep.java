package io.berth.whatif.result;

import io.berth.opsche.plan.Step;
import java.util.List;

/**
 * A step that a person takes to carry a plan out under the ordinary scheduler.
 *
 * @param nodes the nodes to cordon or uncordon; for a wait, the node that the pods must get, or none if the scheduler may choose
 * @param pods the pods to evict or to wait for
 */
public record ManualStep(Action action, List<String> nodes, List<Step> pods) {
  /** Copies the lists. */
  public ManualStep {
    nodes = List.copyOf(nodes);
    pods = List.copyOf(pods);
  }

  /** The kinds of steps. */
  public enum Action {
    /** Closes the nodes to new pods. */
    CORDON,
    /** Opens the nodes again. */
    UNCORDON,
    /** Evicts the pods. */
    EVICT,
    /** Waits until the evicted pods are gone, and the replacements and pending pods have a node. */
    WAIT
  }
}
