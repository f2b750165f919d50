package io.berth.framework.podgroup;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * The result of a search for a pod group.
 *
 * @param status success, or how many members fit and what stopped the next
 * @param placed the members with their nodes, in an order in which they can be placed; after a failure, the most that fit together
 * @param placement the name of the placement that has them, such as {@code rack=a}; empty for the whole cluster
 */
public record PodGroupFit(Status status, List<PodInfo> placed, String placement) {
  /** Copies the list. */
  public PodGroupFit {
    placed = List.copyOf(placed);
  }
}
