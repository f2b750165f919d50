package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Optional;

/**
 * The claims of pending pods that are allocated although no other pod uses them, as the running trial sees them. A failed binding leaves
 * such an allocation behind, and it ties its pod to those devices until PostFilter gives it up. Claims are named by their UIDs.
 */
public interface LeftoverClaims {
  /** Returns the leftover claims of these pods. A gang that does not fit gives all of them up. */
  List<String> of(List<PodInfo> pods);

  /** Returns the claim that a single pod gives up after a failed search: its first leftover claim that has kept it off a node. */
  Optional<String> firstInTheWay(CycleState failedSearch, PodInfo pod);

  /** Deallocates the claims in the running trial. */
  void giveUpInTrial(List<String> claims);
}
