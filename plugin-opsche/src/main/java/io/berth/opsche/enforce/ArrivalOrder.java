package io.berth.opsche.enforce;

import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The turns of pods that ask for different devices on one node. The allocator takes the first devices that fit, so such pods are known to
 * fit only in the order in which the plan was validated. All other pods may arrive in any order.
 */
final class ArrivalOrder {
  private final Map<String, Deque<Step>> lines = new HashMap<>();

  ArrivalOrder(Plan plan) {
    for (Step step : plan.arrivals()) {
      if (!step.pod().devices().demands().isEmpty()) {
        lines.computeIfAbsent(step.to(), node -> new ArrayDeque<>()).add(step);
      }
    }
    lines.values().removeIf(line -> line.stream().map(step -> step.pod().devices().demands()).distinct().count() == 1);
  }

  boolean mattersOn(String node) {
    return lines.containsKey(node);
  }

  boolean mustWait(Step step) {
    Deque<Step> line = lines.get(step.to());
    return line != null && !step.equals(line.peek()) && line.contains(step);
  }

  /** Takes the step out of its line. Returns the step that is first in that line now, or {@code null} if no step needs waking. */
  @Nullable Step pass(Step step) {
    Deque<Step> line = lines.get(step.to());
    return line != null && line.remove(step) ? line.peek() : null;
  }
}
