package io.berth.conformance.histories;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * The search for the doubtful pods that must request nothing, so that the queues' requests explain the scheduler's shares. Thirty pods
 * have a billion choices, so it goes on from the closest choice so far. A step leaves out one more pod, or all that equal it. After
 * {@value #MOST_CHOICES} choices it gives up, and the check fails instead of hanging.
 */
final class RequestSearch {
  private static final int MOST_CHOICES = 50_000;

  private final Map<String, Long> ofAllPods;
  /** What a doubtful pod of each kind requests, and how many there are. */
  private final List<Map.Entry<Map<String, Long>, Integer>> kinds;
  private final ToDoubleFunction<Map<String, Long>> distance;
  private final Queue<Choice> open = new PriorityQueue<>(Comparator.comparingDouble(Choice::distance));
  private final Set<List<Integer>> tried = new HashSet<>();

  /** The number of pods that are left out of each kind. */
  private record Choice(List<Integer> leftOut, double distance) {}

  /** Takes a distance that is 0 exactly for requests that explain the shares. */
  RequestSearch(Map<String, Long> ofAllPods, List<Map<String, Long>> ofDoubtfulPods, ToDoubleFunction<Map<String, Long>> distance) {
    Map<Map<String, Long>, Integer> counts = new LinkedHashMap<>();
    ofDoubtfulPods.forEach(own -> counts.merge(own, 1, Integer::sum));
    this.ofAllPods = ofAllPods;
    this.kinds = List.copyOf(counts.entrySet());
    this.distance = distance;
  }

  /** Returns requests that explain the shares, or else those that come closest. Call it once. */
  Map<String, Long> closest() {
    tryOut(Collections.nCopies(kinds.size(), 0));
    Choice best = open.element();
    while (best.distance > 0 && !open.isEmpty() && tried.size() < MOST_CHOICES) {
      tryStepsFrom(open.remove().leftOut);
      if (!open.isEmpty() && open.element().distance < best.distance) {
        best = open.element();
      }
    }
    return requestsWithout(best.leftOut);
  }

  private void tryStepsFrom(List<Integer> leftOut) {
    for (int kind = 0; kind < kinds.size(); kind++) {
      int all = kinds.get(kind).getValue();
      for (int count : List.of(all, Math.min(all, leftOut.get(kind) + 1))) {
        List<Integer> more = new ArrayList<>(leftOut);
        more.set(kind, count);
        tryOut(more);
      }
    }
  }

  private void tryOut(List<Integer> leftOut) {
    if (tried.add(leftOut)) {
      open.add(new Choice(leftOut, distance.applyAsDouble(requestsWithout(leftOut))));
    }
  }

  private Map<String, Long> requestsWithout(List<Integer> leftOut) {
    Map<String, Long> requests = new HashMap<>(ofAllPods);
    for (int kind = 0; kind < kinds.size(); kind++) {
      int count = leftOut.get(kind);
      kinds.get(kind).getKey().forEach((key, amount) -> requests.merge(key, -amount * count, Long::sum));
    }
    return requests;
  }
}
