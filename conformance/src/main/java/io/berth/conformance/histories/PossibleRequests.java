package io.berth.conformance.histories;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The requests of all queues for each choice of doubtful pods that request nothing. Choices of fewer pods come first, and each is computed
 * only when it is needed, since 30 pods have a billion. After {@value #MOST_CHOICES} choices it ends, so the check fails instead of hanging.
 */
final class PossibleRequests implements Iterator<Map<String, Long>> {
  private static final int MOST_CHOICES = 50_000;

  private final Map<String, Long> ofAllPods;
  /** What each doubtful pod requests. Equal pods are adjacent. */
  private final List<Map<String, Long>> doubtful = new ArrayList<>();
  /** Each choice has rising indexes into that list. */
  private final Queue<List<Integer>> choices = new ArrayDeque<>(List.of(List.of()));
  private int listed = 1;

  PossibleRequests(Map<String, Long> ofAllPods, List<Map<String, Long>> ofDoubtfulPods) {
    this.ofAllPods = ofAllPods;
    ofDoubtfulPods.forEach(own -> doubtful.add(Math.max(0, doubtful.indexOf(own)), own));
  }

  @Override
  public boolean hasNext() {
    return !choices.isEmpty();
  }

  @Override
  public Map<String, Long> next() {
    List<Integer> choice = choices.remove();
    listLargerChoices(choice);
    Map<String, Long> requests = new HashMap<>(ofAllPods);
    choice.forEach(i -> doubtful.get(i).forEach((key, amount) -> requests.merge(key, -amount, Long::sum)));
    return requests;
  }

  /** Of several equal pods, only the first is added, since the others would give the same requests. */
  private void listLargerChoices(List<Integer> choice) {
    int first = choice.isEmpty() ? 0 : choice.get(choice.size() - 1) + 1;
    for (int i = first; i < doubtful.size() && listed < MOST_CHOICES; i++) {
      if (i == first || !doubtful.get(i).equals(doubtful.get(i - 1))) {
        List<Integer> larger = new ArrayList<>(choice);
        larger.add(i);
        choices.add(larger);
        listed++;
      }
    }
  }
}
