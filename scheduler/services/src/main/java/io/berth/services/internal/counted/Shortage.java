package io.berth.services.internal.counted;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The balance of one pool for one pod, from which a dry run can tell whether evictions make enough room.
 *
 * <p>A nominated pod will get what its victims still have, so only the rest of its need is held for it. For example, three pods have all
 * three seats, and a preemptor evicts one of them. Counting both that victim and the preemptor would make four, and a second preemptor
 * would evict two pods for one seat.
 *
 * @param excess by how much the pods on nodes and the pod itself exceed the capacity; negative if they leave some of it
 * @param holds those of the requests for room that the pod must leave alone, oldest first
 * @param victims how much each victim of those requests still has, by UID
 */
record Shortage(String pool, long excess, List<Hold> holds, Map<String, Long> victims) {

  /** The need of the nominated pods of one request, and the UIDs of its victims. */
  record Hold(long amount, List<String> victims) {}

  /** Returns whether the pool still has too little when these pods are gone, which are given by UID with their amounts. */
  boolean remainsWithout(Map<String, Map<String, Long>> removed) {
    long missing = excess;
    for (Map<String, Long> amounts : removed.values()) {
      missing -= amounts.getOrDefault(pool, 0L);
    }
    // Several requests may wait for one victim, and each unit of it serves only one of them.
    Map<String, Long> unclaimed = new HashMap<>(victims);
    unclaimed.keySet().removeAll(removed.keySet());
    for (Hold hold : holds) {
      long uncovered = hold.amount;
      for (String victim : hold.victims) {
        long claimed = Math.min(uncovered, unclaimed.getOrDefault(victim, 0L));
        unclaimed.merge(victim, -claimed, Long::sum);
        uncovered -= claimed;
      }
      missing += uncovered;
    }
    return missing > 0;
  }
}
