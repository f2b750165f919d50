package io.berth.framework;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.function.Function;

/**
 * Whether a pod may be a victim. Preemption asks only for pods of a lower priority than the preemptor's; a reclaim or a plan's move also asks
 * for others. Called on the scheduler's own thread for each such pod of each node that is tried; must be quick and allocate nothing where
 * it says yes. A rule should let system services preempt ordinary pods. An exception fails the attempt.
 *
 * <p>Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go (IsEligiblePodFunc), v1.38.0-rc.0.
 */
@FunctionalInterface
public interface VictimEligibility {
  /** Every pod may. */
  VictimEligibility ALL = (preemptor, victim, node) -> PreemptionEligibility.ELIGIBLE;

  /**
   * Whether the pod may be evicted for the preemptor. The reason of a no reaches the preemptor's condition where its node is no candidate.
   *
   * @param node where the victim is, as the cycle sees it
   */
  PreemptionEligibility eligibleAsVictim(PodInfo preemptor, PodInfo victim, NodeInfo node);

  /** Returns the rule that applies to one cause: this rule, unless it was made by {@link #byCause}. */
  default VictimEligibility forCause(EvictionCause cause) {
    return this;
  }

  /** Returns a rule that depends on the cause of the eviction. Called directly, it answers for a preemption. */
  static VictimEligibility byCause(Function<EvictionCause, VictimEligibility> rules) {
    return new VictimEligibility() {
      @Override
      public PreemptionEligibility eligibleAsVictim(PodInfo preemptor, PodInfo victim, NodeInfo node) {
        return forCause(EvictionCause.ofPreemptor(preemptor)).eligibleAsVictim(preemptor, victim, node);
      }

      @Override
      public VictimEligibility forCause(EvictionCause cause) {
        return rules.apply(cause).forCause(cause);
      }
    };
  }

  /** This rule, then another one; the first no ends it. */
  default VictimEligibility and(VictimEligibility next) {
    return byCause(cause -> {
      VictimEligibility first = forCause(cause);
      VictimEligibility second = next.forCause(cause);
      return (preemptor, victim, node) -> {
        PreemptionEligibility eligibility = first.eligibleAsVictim(preemptor, victim, node);
        return eligibility instanceof PreemptionEligibility.Eligible
            ? second.eligibleAsVictim(preemptor, victim, node)
            : eligibility;
      };
    });
  }
}
