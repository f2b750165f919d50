package io.berth.framework;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.function.Function;

/**
 * A rule on which pods may preempt others, beside those of the preemption plugin: a pod that never preempts, or whose
 * earlier victims are still going, is turned down before any such rule is asked. Rules that belong to a resource and to a node are
 * {@link VictimExtensions#podEligibleToPreempt}.
 *
 * <p>Asked on every attempt that finds no node, whether the pod has a nomination or not, on the scheduler's own thread. Must be quick,
 * and must not throw for a pod that may not preempt; an exception counts as a refusal.
 *
 * <p>Source: pkg/scheduler/framework/preemption/preemption.go (PodEligibleToPreemptOthers), v1.38.0-rc.0, which is one function of the
 * plugin.
 */
@FunctionalInterface
public interface PreemptorEligibility {
  /** Every pod may. */
  PreemptorEligibility ALL = (preemptor, nominatedNode, snapshot) -> PreemptionEligibility.ELIGIBLE;

  /**
   * Whether the pod may preempt now.
   *
   * @param nominatedNode the node that it is nominated to, empty if there is none
   * @param snapshot the cluster in this cycle
   */
  PreemptionEligibility eligibleToPreempt(PodInfo preemptor, String nominatedNode, Snapshot snapshot);

  /** Returns the rule that applies to one cause: this rule, unless it was made by {@link #byCause}. */
  default PreemptorEligibility forCause(EvictionCause cause) {
    return this;
  }

  /** Returns a rule that depends on the cause of the eviction. Called directly, it answers for a preemption. */
  static PreemptorEligibility byCause(Function<EvictionCause, PreemptorEligibility> rules) {
    return new PreemptorEligibility() {
      @Override
      public PreemptionEligibility eligibleToPreempt(PodInfo preemptor, String nominatedNode, Snapshot snapshot) {
        return forCause(EvictionCause.ofPreemptor(preemptor)).eligibleToPreempt(preemptor, nominatedNode, snapshot);
      }

      @Override
      public PreemptorEligibility forCause(EvictionCause cause) {
        return rules.apply(cause).forCause(cause);
      }

      @Override
      public PreemptorEligibility atTime(Instant now) {
        return byCause(cause -> forCause(cause).atTime(now));
      }
    };
  }

  /** Returns the rule that applies at one time: this rule, unless it was made by {@link #byTime}. */
  default PreemptorEligibility atTime(Instant now) {
    return this;
  }

  /** Returns a rule that depends on the scheduler's time, as {@link VictimEligibility#byTime} does. */
  static PreemptorEligibility byTime(Function<Instant, PreemptorEligibility> rules) {
    return new PreemptorEligibility() {
      @Override
      public PreemptionEligibility eligibleToPreempt(PodInfo preemptor, String nominatedNode, Snapshot snapshot) {
        throw new IllegalStateException("a rule that byTime has made needs a time; call atTime first");
      }

      @Override
      public PreemptorEligibility forCause(EvictionCause cause) {
        return byTime(now -> rules.apply(now).forCause(cause));
      }

      @Override
      public PreemptorEligibility atTime(Instant now) {
        return rules.apply(now).atTime(now);
      }
    };
  }

  /** This rule, then another one; the first no ends it. */
  default PreemptorEligibility and(PreemptorEligibility next) {
    return byCause(cause -> both(forCause(cause), next.forCause(cause)));
  }

  private static PreemptorEligibility both(PreemptorEligibility first, PreemptorEligibility second) {
    return new PreemptorEligibility() {
      @Override
      public PreemptionEligibility eligibleToPreempt(PodInfo preemptor, String nominatedNode, Snapshot snapshot) {
        PreemptionEligibility eligibility = first.eligibleToPreempt(preemptor, nominatedNode, snapshot);
        return eligibility instanceof PreemptionEligibility.Eligible
            ? second.eligibleToPreempt(preemptor, nominatedNode, snapshot)
            : eligibility;
      }

      @Override
      public PreemptorEligibility atTime(Instant now) {
        return both(first.atTime(now), second.atTime(now));
      }
    };
  }
}
