package io.berth.opsche.plan;

import java.util.List;

/**
 * The running pods that the victim rules protect from some pending pods. It binds only a plan that places one of those pending pods.
 * All lists hold UIDs; they may name pods that the solver's snapshot lacks.
 *
 * @param pods the pending pods
 * @param notMoved the pods that must not get another node
 * @param notEvicted the pods that must not be left without a node
 * @param everywhere whether it covers victims on all nodes, rather than those on the node that the pending pod gets
 */
public record Refusal(List<String> pods, List<String> notMoved, List<String> notEvicted, boolean everywhere) {
  /** Copies the lists. */
  public Refusal {
    pods = List.copyOf(pods);
    notMoved = List.copyOf(notMoved);
    notEvicted = List.copyOf(notEvicted);
  }
}
