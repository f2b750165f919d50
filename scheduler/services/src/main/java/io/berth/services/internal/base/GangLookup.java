package io.berth.services.internal.base;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.podgroup.PodGroups;
import org.jspecify.annotations.Nullable;

/** The lookup of the gang with which a pending pod must be placed. */
public final class GangLookup {
  private GangLookup() {}

  /**
   * Returns the pod's group, or {@code null} if the pod {@linkplain PodGroups#canBePlacedAlone can be placed alone}. For example, the fifth
   * pod of a group that runs with its minimum of four has a group, but needs no gang.
   */
  public static @Nullable PodGroupState gangOf(PodGroups groups, PodInfo pod) {
    return groups.canBePlacedAlone(pod) ? null : groups.of(pod);
  }

  /** Returns a key that is equal for the pods that are placed together: the gang, or else the pod's UID. */
  public static Object jobKeyOf(PodGroups groups, PodInfo pod) {
    PodGroupState gang = gangOf(groups, pod);
    return gang == null ? pod.uid() : gang;
  }
}
