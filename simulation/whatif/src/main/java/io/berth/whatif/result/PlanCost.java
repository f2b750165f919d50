package io.berth.whatif.result;

/**
 * A consequence of a plan beyond its evictions.
 *
 * @param subject a pod as {@code namespace/name}, or a workload as {@code Kind/namespace/name}
 * @param description the cost in words, to be printed after the subject,
 *     as in "has no ready replica meanwhile: its only ready pod is evicted"
 */
public record PlanCost(Kind kind, String subject, String description) {
  /** The kinds of costs. */
  public enum Kind {
    /** All ready pods of a workload are evicted. */
    DOWNTIME,
    /** A required affinity or spread constraint no longer holds, which Kubernetes ignores for running pods. */
    BROKEN_RULE,
    /** A preference was met before the plan and is not met after it. */
    LOST_PREFERENCE
  }
}
