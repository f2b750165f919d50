package io.berth.framework.disruption;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answer to "may this pod be evicted, for this preemptor and this cause?". It combines all {@link PreemptionExtensions} of the
 * preemptor's profile, and the first refusal decides. A search adds only what defines it, such as the lower priority of a preemption.
 *
 * <p>Valid for one decision, on the scheduler's thread. A plugin's exception is passed on.
 *
 * @see RoomService#victimRules
 */
public interface VictimRules {
  /** The reason with which a queue refuses to give up a non-preemptible pod. A plan may be told to move such pods. */
  String NON_PREEMPTIBLE = "pods are non-preemptible";

  /** The reason for not moving the oldest members of a group. A plan may move some of them instead of younger ones. */
  String NEEDED_FOR_MINIMUM = "pods are needed for the minimum of their group";

  /** The reason for not moving the pods of a group that is marked against disruption. A plan may be told to move them. */
  String NOT_SAFE_TO_DISRUPT = "pods belong to a group that is not safe to disrupt";

  /** Returns whether the preemptor may cause evictions now. */
  PreemptionEligibility mayPreempt();

  /** Returns whether the rules allow this pod as a victim. The caller must also observe the pod's {@linkplain #groupOf group}. */
  PreemptionEligibility mayEvict(PodInfo victim, NodeInfo node);

  /** Returns the group of a running pod, or {@code null} if the pod can leave by itself. */
  @Nullable VictimGroup groupOf(PodInfo pod);

  /** Returns the importance of a pod: as a plugin ranks it, or else its own priority. */
  VictimRank rankOf(PodInfo pod);

  /** Returns whether {@link #mayEvict} allows every pod, so that a search may cache its results. */
  boolean allowsAll();

  /** Returns a cache key for the answers of {@link #mayEvict}, or {@code null}; see {@link VictimEligibility#victimSignature}. */
  default @Nullable Object signature() {
    return allowsAll() ? List.of() : null;
  }

  /** Returns the plugins that have refused something so far. Their events may change the answer. */
  Set<String> refusedBy();
}
