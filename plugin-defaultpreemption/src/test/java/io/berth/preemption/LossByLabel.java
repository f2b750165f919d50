package io.berth.preemption;

import io.berth.framework.disruption.internal.Loss;
import io.berth.framework.disruption.internal.LossEstimates;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Optional;

/** Stands in for the queues: the work that a pod loses is its label {@code loss}. */
record LossByLabel(boolean keepsOrder) implements LossEstimates.Estimate {
  @Override
  public Loss of(List<PodInfo> victims) {
    return new Loss(victims.stream().mapToInt(pod -> Integer.parseInt(pod.labels().get("loss"))).sum(), 0, Loss.Effect.ENDS_JOB);
  }

  void ranksVictimsOn(Bench bench) {
    LossEstimates.of(bench.handle).provide((preemptor, rules) -> Optional.of(this));
  }
}
