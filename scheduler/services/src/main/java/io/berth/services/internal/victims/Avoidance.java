package io.berth.services.internal.victims;

import java.util.Set;

/**
 * The terms of one further search for victims, which keeps away from some {@link AvoidedNodes}.
 *
 * @param hanging the nodes that no victim is expected to leave. A gang with a member there may still go for the room of its other members.
 * @param rejecting the nodes on which the job is not placed. Victims there still free their part of a limit.
 * @param atAnyPrice whether any result of this search replaces the usual choice
 */
public record Avoidance(Set<String> hanging, Set<String> rejecting, boolean atAnyPrice) {
  private static final int MOST_TIMES_THE_LOSS = 2;

  /** Copies the sets. */
  public Avoidance {
    hanging = Set.copyOf(hanging);
    rejecting = Set.copyOf(rejecting);
  }

  /** Returns whether the search avoids no node. */
  public boolean isEmpty() {
    return hanging.isEmpty() && rejecting.isEmpty();
  }

  /** Returns whether the job cannot use the room of a victim on this node. */
  public boolean covers(String node) {
    return hanging.contains(node) || rejecting.contains(node);
  }

  /** Returns whether the result of this search replaces the usual choice. Both prices include the {@link AvoidedNodes#BASE_LOSS}. */
  public boolean accepts(VictimPrice elsewhere, VictimPrice usual) {
    EvictionHarm share = elsewhere.loss().dividedBy(MOST_TIMES_THE_LOSS);
    return atAnyPrice || (elsewhere.lastResorts() <= usual.lastResorts() && share.compareTo(usual.loss()) <= 0);
  }
}
