package io.berth.opsche.plan.internal;

import io.berth.framework.model.PodInfo;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.services.internal.ports.AlternativeRules;
import io.berth.services.internal.ports.QueueRules;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The GPUs that queues leave to the replacements of a plan's moved pods. A replacement gets new claims, and so chooses among their
 * alternatives again. The plan's validation and its run restrict that choice in the same way.
 */
public final class ReplacementGpus {
  private final AlternativeRules queues;
  private final List<Step> moves;
  private final Map<String, BigDecimal> byMovedUid;

  /** Reads the bounds of queues. The plan must not hold room yet, and no trial may have removed its pods. */
  public ReplacementGpus(Supplier<QueueRules> queueRules, Plan plan) {
    queues = queueRules.get().alternatives();
    moves = plan.moves();
    byMovedUid = queues.gpusForReplacements(moves.stream().map(step -> step.pod().info()).toList(),
        plan.placements().stream().map(step -> step.pod().info().withNodeName(step.to())).toList());
  }

  /** Restricts the claims of the pod that takes a step, as far as they exist. */
  public void restrict(Step step, PodInfo pod) {
    BigDecimal gpus = byMovedUid.get(step.pod().uid());
    if (gpus != null) {
      queues.keepTo(pod, gpus);
    }
  }

  /** Runs a check in a trial that has removed the moved pods. Their claims stand for those of their replacements. */
  public <T> T restricting(Supplier<T> check) {
    List<PodInfo> bounded = moves.stream().map(step -> step.pod().info()).filter(pod -> byMovedUid.containsKey(pod.uid())).toList();
    return queues.withNewClaims(bounded, () -> {
      moves.forEach(step -> restrict(step, step.pod().replacement()));
      return check.get();
    });
  }
}
