package io.berth.preemption;

import io.berth.framework.PreemptorEligibility;
import io.berth.framework.VictimEligibility;
import io.berth.framework.VictimOrder;
import java.util.Objects;
import java.util.function.BinaryOperator;

/**
 * What an embedder may change about preemption: who may preempt, who may be evicted, and who is spared before whom. Upstream's own rules
 * (a policy of never, victims that are still going, lower priority) hold in any case. The first two also bind reclaims and plans of the
 * profile; see {@link VictimEligibility#byCause}.
 *
 * <p>Start from {@link #UPSTREAM}, and add rules. A pod is evicted only if every rule allows it:
 *
 * <pre>{@code
 * VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
 *     ? PreemptionEligibility.notEligible("databases are protected")
 *     : PreemptionEligibility.ELIGIBLE;
 * PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim(spareDatabases);
 * }</pre>
 *
 * <p>Pass the result to {@link DefaultPreemption}, or to {@code preemption} of the builder of {@code DefaultProfile}.
 *
 * @param preemptor which pods may preempt
 * @param victim which pods may be evicted
 * @param order who is more important among them
 */
public record PreemptionRules(PreemptorEligibility preemptor, VictimEligibility victim, VictimOrder order) {
  /** As upstream: every pod may preempt, every pod of lower priority may be evicted, and older pods are spared. */
  public static final PreemptionRules UPSTREAM =
      new PreemptionRules(PreemptorEligibility.ALL, VictimEligibility.ALL, VictimOrder.UPSTREAM);

  /** Needs all three. */
  public PreemptionRules {
    Objects.requireNonNull(preemptor, "preemptor");
    Objects.requireNonNull(victim, "victim");
    Objects.requireNonNull(order, "order");
  }

  /** These rules and one more for pods that want to preempt. */
  public PreemptionRules andPreemptor(PreemptorEligibility rule) {
    return new PreemptionRules(preemptor.and(rule), victim, order);
  }

  /** These rules and one more for victims. */
  public PreemptionRules andVictim(VictimEligibility rule) {
    return new PreemptionRules(preemptor, victim.and(rule), order);
  }

  /**
   * Returns these rules together with others.
   *
   * @throws IllegalArgumentException if each has its own order, since only one could decide
   */
  public PreemptionRules and(PreemptionRules other) {
    if (!order.equals(other.order) && !order.equals(VictimOrder.UPSTREAM) && !other.order.equals(VictimOrder.UPSTREAM)) {
      throw new IllegalArgumentException("both sets of preemption rules order the victims; give one of them both orders, with orderedBy");
    }
    return new PreemptionRules(
        combined(preemptor, other.preemptor, PreemptorEligibility.ALL, PreemptorEligibility::and),
        combined(victim, other.victim, VictimEligibility.ALL, VictimEligibility::and),
        order.equals(VictimOrder.UPSTREAM) ? other.order : order);
  }

  /** Keeps the rule that allows all, by which preemption knows that it may cache its dry runs. */
  private static <T> T combined(T first, T second, T all, BinaryOperator<T> and) {
    if (first.equals(all)) {
      return second;
    }
    return second.equals(all) ? first : and.apply(first, second);
  }

  /** These rules with another order, which decides before the present one does. */
  public PreemptionRules orderedBy(VictimOrder first) {
    return new PreemptionRules(preemptor, victim, first.then(order));
  }
}
