package io.berth.whatif.internal.report;

import io.berth.framework.internal.ControlCharacters;
import io.berth.scheduler.Explanation;
import io.berth.services.internal.waiting.WaitReason;
import io.berth.whatif.result.PodExplanation;
import java.util.List;
import java.util.Map;

/**
 * The answer to {@code --explain} for one pod.
 *
 * @param causes the causes of rejections, by node name
 * @param clusterMessage why the pod is pending on the cluster that was dumped; empty if it is not
 * @param job the queue, priority, preemptibility, group and role with their origins, and the state of the gang; each only if there is one
 * @param volumes a sentence for each volume that ties the pod to some nodes
 * @param reason why the pod waits, remedy by remedy
 * @param caveat what the input cannot show; may be empty
 */
public record Explained(
    Explanation explanation, Map<String, List<String>> causes, String clusterMessage, Map<String, String> job, List<String> volumes,
    WaitReason reason, String caveat, List<Explanation.PlacementExplanation> placements)
    implements
      PodExplanation {

  List<String> causesOn(Explanation.NodeExplanation node) {
    return causes.getOrDefault(node.nodeName(), List.of());
  }

  @Override
  public String toString() {
    return ControlCharacters.escapeLines(ExplanationText.of(this));
  }
}
