package io.berth.framework;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A rule that protects pods from eviction. Preemption asks only for pods of a lower priority than the preemptor's; a reclaim or a plan's move also asks
 * for others. Called on the scheduler's own thread for each such pod of each node that is tried; must be quick and allocate nothing where
 * it says yes. A rule should let system services preempt ordinary pods. An exception is a refusal.
 *
 * <p>Give a reason with each refusal, for the owner of the pod that has to wait:
 *
 * <pre>{@code
 * VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
 *     ? PreemptionEligibility.notEligible("databases are protected")
 *     : PreemptionEligibility.ELIGIBLE;
 * }</pre>
 *
 * <p>Add the rule with {@code PreemptionRules.andVictim}. {@link PreemptorEligibility} is the rule for the other side, and a plugin can
 * bring both through {@link PreemptionExtensions}.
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

  /**
   * Returns a cache key: everything except the victim and the node that this rule's answers depend on, and its plugin's {@linkplain
   * PreemptionExtensions#rankOf ranks}. Preemption then reuses its dry runs for preemptors with equal keys until a node changes, or {@link
   * Handle#nodeChanges} names it. Called once for each search.
   *
   * @return an immutable object with {@code equals} and {@code hashCode}; {@code null}, the default, if the answers depend on time or on
   *     other nodes
   */
  default @Nullable Object victimSignature(PodInfo preemptor) {
    return null;
  }

  /** Returns the rule with a {@link #victimSignature}, such as {@code PodInfo::namespace} if it reads nothing else of the preemptor. */
  static VictimEligibility cachedBy(Function<PodInfo, ? extends @Nullable Object> signature, VictimEligibility rule) {
    return new VictimEligibility() {
      @Override
      public PreemptionEligibility eligibleAsVictim(PodInfo preemptor, PodInfo victim, NodeInfo node) {
        return rule.eligibleAsVictim(preemptor, victim, node);
      }

      @Override
      public @Nullable Object victimSignature(PodInfo preemptor) {
        Object key = signature.apply(preemptor);
        return key == null ? null : List.of(rule.getClass(), key);
      }

      @Override
      public VictimEligibility forCause(EvictionCause cause) {
        return cachedBy(signature, rule.forCause(cause));
      }

      @Override
      public VictimEligibility atTime(Instant now) {
        VictimEligibility present = rule.atTime(now);
        return present.equals(rule) ? this : present; // no signature covers the time
      }
    };
  }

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

      @Override
      public VictimEligibility atTime(Instant now) {
        return byCause(cause -> forCause(cause).atTime(now));
      }
    };
  }

  /** Returns the rule that applies at one time: this rule, unless it was made by {@link #byTime}. */
  default VictimEligibility atTime(Instant now) {
    return this;
  }

  /**
   * Returns a rule that depends on the scheduler's time, which may be virtual. The function is called once for each search, and its rule's
   * answers are never cached. Its refusals should {@linkplain PreemptionEligibility#notEligible(String, Instant) name their end}. To call
   * the result yourself, as in a test, give it a time with {@link #atTime}.
   */
  static VictimEligibility byTime(Function<Instant, VictimEligibility> rules) {
    return new VictimEligibility() {
      @Override
      public PreemptionEligibility eligibleAsVictim(PodInfo preemptor, PodInfo victim, NodeInfo node) {
        throw new IllegalStateException("a rule that byTime has made needs a time; call atTime first");
      }

      @Override
      public VictimEligibility forCause(EvictionCause cause) {
        return byTime(now -> rules.apply(now).forCause(cause));
      }

      @Override
      public VictimEligibility atTime(Instant now) {
        return cachedBy(preemptor -> null, rules.apply(now).atTime(now));
      }
    };
  }

  /** This rule, then another one; the first no ends it. */
  default VictimEligibility and(VictimEligibility next) {
    return byCause(cause -> both(forCause(cause), next.forCause(cause)));
  }

  private static VictimEligibility both(VictimEligibility first, VictimEligibility second) {
    return new VictimEligibility() {
      @Override
      public PreemptionEligibility eligibleAsVictim(PodInfo preemptor, PodInfo victim, NodeInfo node) {
        PreemptionEligibility eligibility = first.eligibleAsVictim(preemptor, victim, node);
        return eligibility instanceof PreemptionEligibility.Eligible
            ? second.eligibleAsVictim(preemptor, victim, node)
            : eligibility;
      }

      @Override
      public @Nullable Object victimSignature(PodInfo preemptor) {
        return signatureOfBoth(first, second, preemptor);
      }

      @Override
      public VictimEligibility atTime(Instant now) {
        VictimEligibility firstNow = first.atTime(now);
        VictimEligibility secondNow = second.atTime(now);
        return firstNow.equals(first) && secondNow.equals(second) ? this : both(firstNow, secondNow);
      }
    };
  }

  private static @Nullable Object signatureOfBoth(VictimEligibility first, VictimEligibility second, PodInfo preemptor) {
    // ALL has no signature, so that only a rule that opts in makes a combination cacheable.
    Object a = first.equals(ALL) && !second.equals(ALL) ? "" : first.victimSignature(preemptor);
    Object b = second.equals(ALL) && !first.equals(ALL) ? "" : second.victimSignature(preemptor);
    return a == null || b == null ? null : List.of(first.getClass(), a, second.getClass(), b);
  }
}
