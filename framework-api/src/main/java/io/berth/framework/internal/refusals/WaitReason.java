package io.berth.framework.internal.refusals;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The refusals of one pod at one moment, and the message that they make.
 *
 * @param entries the deciding one first
 */
public record WaitReason(List<Entry> entries) {
  /** The refusal of one remedy. */
  public record Entry(Remedy remedy, Refusal refusal) {}

  public WaitReason {
    entries = List.copyOf(entries);
  }

  static WaitReason of(Map<Remedy, Refusal> answers) {
    return new WaitReason(answers.entrySet().stream().map(answer -> new Entry(answer.getKey(), answer.getValue()))
        .filter(entry -> entry.refusal.isNeeded()).sorted(Comparator.comparing(Entry::refusal, Refusal.DECIDING_FIRST)).toList());
  }

  /** Returns the text of a failed cycle with the clauses of reclaim and backfill. */
  public String message(String ofCycle) {
    String message = ofCycle;
    for (Remedy remedy : List.of(Remedy.RECLAIM, Remedy.BACKFILL)) {
      for (Entry entry : entries) {
        if (entry.remedy == remedy && !entry.refusal.clause().isEmpty()) {
          message = withoutFullStop(message) + ", " + remedy + ": " + entry.refusal.clause();
        }
      }
    }
    return message;
  }

  private static String withoutFullStop(String text) {
    return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
  }
}
