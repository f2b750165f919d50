package io.berth.opsche.snapshot.internal;

import org.jspecify.annotations.Nullable;

/** The keys of the budgets that a snapshot adds so that each replicated workload keeps a ready pod. They are not objects of the cluster. */
public final class ReadyPodBudgets {
  private static final String SUFFIX = " (all but one ready pod)";

  private ReadyPodBudgets() {}

  /** Returns the key of a workload's budget. */
  public static String keyOf(String workload) {
    return workload + SUFFIX;
  }

  /** Returns whether a key belongs to such a budget. */
  public static boolean isKey(@Nullable String key) {
    return key != null && key.endsWith(SUFFIX);
  }

  /** Returns the workload for a result of {@link #keyOf}. */
  public static String workloadOf(String key) {
    return key.substring(0, key.length() - SUFFIX.length());
  }
}
