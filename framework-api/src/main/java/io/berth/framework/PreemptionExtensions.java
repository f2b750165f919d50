package io.berth.framework;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A plugin's rules for who may evict whom. Preemption, resizes, reclaims and plans ask every such plugin of the preemptor's profile, and one
 * refusal decides. A pod that a refusal keeps pending is retried at {@linkplain PreemptionEligibility.NotEligible#until the refusal's end},
 * on the events that the plugin registers, after {@link Handle#activate}, and at least every five minutes. A new search for a plan follows
 * within 30 s.
 *
 * <p>Called on the scheduler's thread, once for each search. An exception is a refusal. The preemptor is the pod that gets the room;
 * a plan that only empties nodes has none, and asks only {@link #refusalsToMove} and {@link #groupOf}.
 *
 * <p>The rules must be quick and have no side effects, since a search asks about many pods that it then spares:
 *
 * <pre>{@code
 * public final class SpareCheckpoints implements PreemptionExtensions, EnqueueExtensions {
 *   @Override
 *   public String name() {
 *     return "SpareCheckpoints";
 *   }
 *
 *   @Override
 *   public VictimEligibility victimsOf(PodInfo preemptor) {
 *     return (pod, victim, node) -> victim.labels().containsKey("saving")
 *         ? PreemptionEligibility.notEligible("a checkpoint is being written")
 *         : PreemptionEligibility.ELIGIBLE;
 *   }
 *
 *   @Override
 *   public List<ClusterEventWithHint<?>> eventsToRegister() {
 *     return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_LABEL));
 *   }
 * }
 * }</pre>
 *
 * @see io.berth.framework.disruption.VictimRules
 */
public interface PreemptionExtensions extends Plugin {
  /** Returns whether the pod may preempt now. */
  default PreemptionEligibility mayPreempt(PodInfo preemptor) {
    return PreemptionEligibility.ELIGIBLE;
  }

  /** Returns the rule for this attempt's victims. Dry runs are cached for {@link VictimEligibility#ALL} and with a signature. */
  default VictimEligibility victimsOf(PodInfo preemptor) {
    return VictimEligibility.ALL;
  }

  /** Returns whether the pod may cause evictions of this cause now. By default the cause does not matter. */
  default PreemptionEligibility mayPreempt(PodInfo preemptor, EvictionCause cause) {
    return mayPreempt(preemptor);
  }

  /** Returns the rule for victims of this cause. By default the cause does not matter. */
  default VictimEligibility victimsOf(PodInfo preemptor, EvictionCause cause) {
    return victimsOf(preemptor);
  }

  /** Returns the reasons why a plan must not move this pod of the plugin's profile, whichever pod gets its room. */
  default List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
    return List.of();
  }

  /**
   * Returns the group without which a running pod cannot work, or {@code null}. When a pod becomes a member without a change of its node,
   * report the node to {@link Handle#nodeChanges}.
   */
  default @Nullable VictimGroup groupOf(PodInfo pod) {
    return null;
  }

  /**
   * Returns the pod's importance in preemption if that is not its own priority, or {@code null}. The first plugin with an answer decides.
   * Tenant queues rank their pods themselves, and plans compare priorities, so neither follows your ranks.
   *
   * <p>A plugin that ranks pods must also return a rule other than {@link VictimEligibility#ALL}, or cached dry runs may miss a changed
   * rank. PrioritySort goes by ranks too, so report the changed rank of a pending pod to {@link Handle#queueOrder}.
   */
  default @Nullable VictimRank rankOf(PodInfo pod) {
    return null;
  }

  /**
   * Returns when a running pod last saved its work, or {@code null}. The first plugin with an answer decides, and comes before the pod's
   * annotation {@code berth.io/last-checkpoint}. A time before the pod's start or in the future is ignored, with a warning.
   *
   * <p>Only fair share's policy {@code leastLostWork} asks, to choose among the possible victims of one queue. The answer protects no pod, and
   * ends no protection.
   */
  default @Nullable Instant lastCheckpointOf(PodInfo pod) {
    return null;
  }

  /**
   * Called before the first cycle for a pod that an earlier scheduler has nominated, unless it waits for victims of its own preemption.
   * The pod fits on the node once the terminating pods are gone. A plugin whose search could have made the nomination opens a
   * {@linkplain RoomRequest#isResumed resumed} request. Otherwise the room is held as for a preemptor.
   *
   * @param nominees one pod, or all nominated members of a gang, which should get one request that is
   *     {@linkplain RoomRequest#isAllOrNothing all or nothing}
   * @param leaving the pods that are terminating on their nodes, or have left them and still hold resources
   */
  default void resumeRequest(List<RoomRequest.Placement> nominees, List<PodInfo> leaving) {}
}
