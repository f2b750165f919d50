package io.berth.scheduler.internal.queue;

import java.util.Map;

/** The purpose for which a pod is queued. */
public sealed interface Role {
  /** The role of most pods. */
  Role SINGLE = new Single();

  /** A pod that is placed by itself. */
  record Single() implements Role {}

  /**
   * A bound pod with a deferred resize.
   *
   * @param counts the queue's count of such pods in each place
   */
  record Resize(Map<QueuePlace, Integer> counts) implements Role {}

  /**
   * A member of a pod group that lacks its minimum or has a topology. A group cycle is expensive, so it serves its whole backoff.
   *
   * @param broken whether the group has bound members that wait for this one. It goes first among equals then, and may be popped early
   */
  record Member(boolean broken) implements Role {}

  /**
   * A member of a pod group that has its core. It goes after the other pods of its priority, and after those of other tenant queues.
   *
   * @param needsGroupCycle whether it serves its whole backoff, like a {@link Member}
   */
  record Elastic(boolean needsGroupCycle) implements Role {}
}
