package io.berth.resize.plugins.internal.reasons;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.internal.refusals.RefusalKind;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A rule that has kept a search from one victim. It is cheap to create, and {@link ReclaimRefusals#noRoom} makes one refusal of all.
 *
 * @param subject the setting or plugin that has the rule
 * @param until the known end
 */
public record Obstacle(RefusalKind kind, String subject, @Nullable Instant until, String clause) {
  static final String POLICY = "reclaimPolicy";

  public static final Obstacle TOO_MUCH_WORK =
      new Obstacle(RefusalKind.ONLY_A_LOAN, POLICY, null, "jobs have done too much work to be evicted for a pod above its quota");
  public static final Obstacle GIVER_BELOW_SHARE =
      new Obstacle(RefusalKind.ONLY_A_LOAN, POLICY, null, "the other queue would fall below its share");
  public static final Obstacle BUDGET =
      new Obstacle(RefusalKind.DISRUPTION_BUDGET, "respectBudgets", null, "disruption budgets allow no more evictions");
  public static final Obstacle PART_OF_GROUP = rule("", "a PodGroup cannot be evicted as a whole");
  public static final Obstacle RECLAIMED_BEFORE = rule("", "pods were already reclaimed once");
  public static final Obstacle RESIZING = rule("", "pods are reclaiming room for their resize");

  public static Obstacle minRuntime(Instant until) {
    return new Obstacle(RefusalKind.VICTIMS_PROTECTED, "reclaimMinRuntime", until, "jobs have not reached their reclaimMinRuntime");
  }

  public static Obstacle earnedProtection(Instant until) {
    return new Obstacle(RefusalKind.VICTIMS_PROTECTED, POLICY, until, "jobs are protected after an earlier eviction");
  }

  /** Returns the answer of a plugin's victim rule. */
  public static Obstacle of(PreemptionEligibility.NotEligible answer) {
    return rule(requireNonNullElse(answer.plugin(), ""), answer.reason());
  }

  private static Obstacle rule(String plugin, String clause) {
    return new Obstacle(RefusalKind.EVICTION_REFUSED, plugin, null, clause);
  }
}
