package io.berth.dynamicresources.internal;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.podgroup.PodGroups;

/** The rule for which pods may get their devices together, in trials and in nominations. */
public final class GangMembers {
  private GangMembers() {}

  /** Returns whether both pods are pending, and one cycle of their gang places them. A pod that is placed alone keeps its own devices. */
  public static boolean startTogether(PodGroups groups, PodInfo one, PodInfo other) {
    PodGroupState gang = groups.of(one);
    return gang != null && gang.equals(groups.of(other)) && !groups.canBePlacedAlone(one) && !groups.canBePlacedAlone(other);
  }
}
