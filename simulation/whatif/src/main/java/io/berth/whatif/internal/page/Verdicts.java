package io.berth.whatif.internal.page;

import io.berth.scheduler.Explanation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The source of a page's explanations. Each method takes a pod's index in the history, and answers for the present. */
@FunctionalInterface
public interface Verdicts {
  /** Returns every plugin's verdict and score on every node; empty if no profile serves the pod. */
  Optional<Explanation> explain(int pod);

  /** Returns the causes of rejections by node. That costs as much as another explanation. */
  default Map<String, List<String>> causes(int pod) {
    return Map.of();
  }

  /** Returns whether the user has asked for the pod, whose cycles are then never left out. */
  default boolean isNamed(int pod) {
    return false;
  }

  /** Returns the number of pods that are ready for a cycle. */
  default int cyclesDue() {
    return 0;
  }

  /** Returns why the explained cycle took this node, although another has a higher score. */
  default String whyNotBest(Explanation explanation, String chosen) {
    return "";
  }
}
