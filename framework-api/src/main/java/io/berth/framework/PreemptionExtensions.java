package io.berth.framework;

import io.berth.framework.model.PodInfo;

/**
 * A plugin's rules for who may preempt whom. Preemption asks every such plugin of the preemptor's profile, and one refusal decides. A pod
 * that a refusal keeps pending is retried on the events that the plugin registers.
 *
 * <p>Called on the scheduler's thread, once for each attempt to preempt. An exception fails the attempt.
 */
public interface PreemptionExtensions extends Plugin {
  /** Returns whether the pod may preempt now. */
  default PreemptionEligibility mayPreempt(PodInfo preemptor) {
    return PreemptionEligibility.ELIGIBLE;
  }

  /** Returns the rule for this attempt's victims. Return {@link VictimEligibility#ALL} where possible: it lets dry runs be cached. */
  default VictimEligibility victimsOf(PodInfo preemptor) {
    return VictimEligibility.ALL;
  }
}
