package io.berth.queues.internal.search;

import io.berth.framework.disruption.Budget;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.resize.queues.QueueAmounts;
import java.util.List;

/**
 * A possible victim, with the figures that searches read of it.
 *
 * @param path the pod's queue and then its ancestors; for a pod without one, only {@link #NO_QUEUE} or the stand-in for those that borrow
 * @param charge the pod's part of the usage of those queues
 * @param gpus the most that its node gets back, which is less if another pod shares its claim
 * @param budgets the disruption budgets that its eviction counts against
 * @param overBudget whether a budget protects the pod even if it is the only victim
 * @param dead whether its node is lost, so that its charge does not make its team a borrower
 */
public record RunningPod(PodInfo info, List<String> path, QueueAmounts charge, List<GpuUse> gpus, List<Budget> budgets,
    boolean overBudget, boolean dead) {
  public static final String NO_QUEUE = "";

  public String queue() {
    return path.get(0);
  }

  /** Returns the pod's part of the usage by which its queue is judged as a victim. */
  QueueAmounts plannedCharge() {
    return dead ? QueueAmounts.ZERO : charge;
  }
}
