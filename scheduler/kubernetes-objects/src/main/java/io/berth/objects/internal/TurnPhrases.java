package io.berth.objects.internal;

/** The phrases that show a job's turn in the conditions of its pods. A new leader reads them back, and so dumps keep them. */
public final class TurnPhrases {
  /** The beginning of the notice of a job that has reserved nodes. */
  public static final String HELD_ON = "room is held for this job on ";

  /** The notice of a job that has reserved its queue's limit, and no nodes. */
  public static final String LIMIT_HELD = "the queue's limit is held for this job";

  /** The notice of a job that has reserved an amount of a counted resource, and no nodes. */
  public static final String AMOUNT_HELD = "a counted resource is held for this job";

  /** A regular expression for the first notice. Its first group has the names of the nodes. */
  public static final String HELD_NODES = HELD_ON + "nodes? ([\\w.-]*\\w(, [\\w.-]*\\w)*)( and \\d+ more)?";

  private TurnPhrases() {}
}
