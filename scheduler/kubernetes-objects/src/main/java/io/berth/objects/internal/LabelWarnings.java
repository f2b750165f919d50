package io.berth.objects.internal;

/** The reasons of the events about a job's labels, by which a simulation finds them. */
public final class LabelWarnings {
  public static final String MISSING_CLASS = "PriorityClassMissing";
  public static final String NO_PROTECTION = "PreemptibilityIgnored";

  private LabelWarnings() {}
}
