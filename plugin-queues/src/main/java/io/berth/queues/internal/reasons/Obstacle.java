package io.berth.queues.internal.reasons;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Code;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.services.internal.waiting.RefusalKind;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A rule that has kept a search from one victim. It is cheap to create, and {@link ReclaimRefusals#noRoom} makes one refusal of all.
 *
 * @param subject the setting or plugin that has the rule
 * @param until the known end
 * @param isUnresolvable whether it is the rejection of a filter that the end of no pod would lift
 */
public record Obstacle(RefusalKind kind, String subject, @Nullable Instant until, String clause, boolean isUnresolvable) {
  static final String POLICY = "reclaimPolicy";

  public static final Obstacle TOO_MUCH_WORK =
      new Obstacle(RefusalKind.ONLY_A_LOAN, POLICY, null, "jobs have done too much work to be evicted for a pod above its quota");
  public static final Obstacle GIVER_BELOW_SHARE =
      new Obstacle(RefusalKind.ONLY_A_LOAN, POLICY, null, "the other queue would fall below its share");
  public static final Obstacle BUDGET_AGAINST_LOAN =
      new Obstacle(RefusalKind.ONLY_A_LOAN, POLICY, null, "disruption budgets allow no eviction for a pod above its quota");
  public static final Obstacle PARENT_QUOTA_IN_USE =
      new Obstacle(RefusalKind.NO_VICTIMS, POLICY, null, "other queues below its parent use the parent's quota");
  public static final Obstacle BUDGET =
      new Obstacle(RefusalKind.DISRUPTION_BUDGET, "respectBudgets", null, "disruption budgets allow no more evictions");
  public static final Obstacle PART_OF_GROUP = rule("", "a PodGroup cannot be evicted as a whole");
  public static final Obstacle RECLAIMED_BEFORE = rule("", "pods were already reclaimed once");
  public static final Obstacle RESIZING = rule("", "pods are reclaiming room for their resize");

  private Obstacle(RefusalKind kind, String subject, @Nullable Instant until, String clause) {
    this(kind, subject, until, clause, false);
  }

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

  /** Returns the rejection of a node whose victims were gone. */
  public static Obstacle ofFilter(Status rejection) {
    String plugin = requireNonNullElse(rejection.plugin(), "");
    return new Obstacle(RefusalKind.FILTERED, plugin, null, plugin + " rejects nodes even without their victims: " + rejection.message(),
        rejection.code() != Code.UNSCHEDULABLE);
  }

  private static Obstacle rule(String plugin, String clause) {
    return new Obstacle(RefusalKind.EVICTION_REFUSED, plugin, null, clause);
  }
}
