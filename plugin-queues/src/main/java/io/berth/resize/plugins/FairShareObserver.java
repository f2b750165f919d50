package io.berth.resize.plugins;

import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import java.util.Map;

/** A listener for the decisions of {@link FairShare}. Called on the scheduler's thread; it must not throw or change the scheduler. */
public interface FairShareObserver {
  /** Called after each division, with the shares by queue name. */
  default void divided(Map<String, QueueShare> shares) {}

  /** Called when a pod gets its turn, for each level of the tree at which another queue was waiting. */
  default void ordered(PodInfo pod, QueueRank chosen, QueueRank runnerUp) {}

  /** Called when room has been reserved for a pod, before its victims are evicted. */
  default void reclaimed(Reclaim reclaim) {}

  /** Called when a reclaim's pod is bound, or when its reservation is abandoned. */
  default void finished(Reclaim reclaim, boolean bound) {}

  /** Called when a waiting pod cannot reclaim, and again when the reason changes. */
  default void refused(PodInfo pod, String reason) {}
}
