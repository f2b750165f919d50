package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import java.util.List;

/** Volcano's Jobs. */
final class VolcanoPods implements Operator {
  @Override
  public List<Kind> kinds() {
    return List.of(
        Kind.of("batch.volcano.sh", "Job", KindTrait.AWAITS_VOLCANO_PHASE, KindTrait.NO_KAI_GROUP, KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
  }

  /** The Job may have a policy for that. */
  @Override
  public boolean restartsGroupOf(PodInfo lost, boolean hasFailed) {
    return hasFailed && lost.labels().containsKey("volcano.sh/job-name");
  }
}
