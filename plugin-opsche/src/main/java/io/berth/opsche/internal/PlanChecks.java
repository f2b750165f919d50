package io.berth.opsche.internal;

/** The checks of a plan, each named for what must hold. Their values appear in verdicts, events and the manual, and must not change. */
public final class PlanChecks {
  public static final String IMPROVEMENT = "V0";
  public static final String MOVED_PODS_UNCHANGED = "V1";
  public static final String PLACED_PODS_PENDING = "V2";
  public static final String EVICTED_PODS_UNCHANGED = "V3";
  public static final String USABLE_NODES = "V4";
  public static final String CAPACITY = "V5";
  public static final String MOVABLE_VICTIMS = "V6";
  public static final String NOT_CANCELLED = "V7";
  public static final String BUDGETS = "V8";
  public static final String VICTIM_RULES = "V9";
  public static final String ORDER = "Order";
  public static final String GANG = "Gang";
  public static final String FILTER = "Filter";

  private PlanChecks() {}
}
