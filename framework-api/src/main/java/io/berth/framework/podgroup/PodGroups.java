package io.berth.framework.podgroup;

import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/** The pod groups of a scheduler, from the sources of all profiles. For the scheduler's thread. */
public interface PodGroups {
  /** The groups of a scheduler without sources. */
  PodGroups NONE = new PodGroups() {
    @Override
    public @Nullable PodGroupState of(PodInfo pod) {
      return null;
    }

    @Override
    public void changed(String source, String link) {}
  };

  /** Returns the pod's group, or {@code null} if it is in none or is blocked. */
  @Nullable PodGroupState of(PodInfo pod);

  /** Has the source with this name resolve the pods with this {@linkplain PodGroupSource#linkOf link} again. */
  void changed(String source, String link);

  /** Returns whether the pod is in a group, and cannot be placed without other pending members or outside of a placement. */
  default boolean needsGroupCycle(PodInfo pod) {
    return false;
  }
}
