package io.berth.whatif.result;

import io.berth.scheduler.Explanation;
import java.util.List;
import java.util.Map;

/** The reasons why a pod fits or does not fit each node. {@code toString()} returns the text of {@code berth simulate --explain}. */
public interface PodExplanation {
  /** Returns the pod, and each plugin's verdict and score on each node. */
  Explanation explanation();

  /** Returns the causes behind the rejections, such as the pod that takes a port, by the node's name. */
  Map<String, List<String>> causes();

  /** Returns the placements of the pod's gang with their scores, the best first; empty unless it has several. */
  List<Explanation.PlacementExplanation> placements();
}
