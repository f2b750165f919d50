package io.berth.queues.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.StepBudget;
import io.berth.resize.queues.QueueAmounts;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the preempted units that a controller replaces, and that fit the nodes and limits beside their winner. */
final class RestartingVictims {
  private final Handle handle;
  private final StepBudget steps;

  private record Shape(QueueAmounts charge, int pods, NodeNeeds needs) {}

  RestartingVictims(Handle handle, StepBudget steps) {
    this.handle = handle;
    this.steps = steps;
  }

  QueueAmounts chargesOf(List<PricedUnit> preempted, Choice choice) {
    List<PricedUnit> replaced = preempted.stream().filter(PricedUnit::isReplaced).toList();
    if (replaced.isEmpty()) {
      return QueueAmounts.ZERO;
    }
    SchedulerQueues queues = SchedulerQueues.of(handle);
    return TrialView.REAL.assuming(Assumption.NO_TURNS).without(queues.ended().all()).without(queues.planned().leaving())
        .without(choice.victims()).chargedTo(steps).trial(handle, trial -> restart(replaced, choice, trial));
  }

  private QueueAmounts restart(List<PricedUnit> units, Choice choice, Trial trial) {
    choice.placed().forEach(pod -> place(trial, pod, pod.nodeName()));
    Set<Shape> withoutRoom = new HashSet<>();
    QueueAmounts restarted = QueueAmounts.ZERO;
    for (PricedUnit unit : units) {
      var shape = new Shape(unit.charge(), unit.pods().size(), NodeNeeds.of(unit.firstPod()));
      // Once the budget is spent, the rest is taken to start again too. That can only prevent a reclaim.
      boolean isAssumed = steps.isSpent() && !restarted.isZero();
      if (!withoutRoom.contains(shape) && (isAssumed || unit.pods().stream().allMatch(pod -> placeAnywhere(trial, pod.info())))) {
        restarted = restarted.plus(unit.charge());
      } else if (withoutRoom.add(shape)) {
        unit.pods().forEach(pod -> trial.remove(pod.info()));
      }
    }
    return restarted;
  }

  /** Starts those of a winner's victims again that belong to its own queue, are replaced, and fit. They then count for its usage. */
  void restartOwn(List<PodInfo> victims, PodInfo winner, Trial trial) {
    SchedulerQueues queues = SchedulerQueues.of(handle);
    String queue = queues.job(winner).membership().queue();
    victims.stream().filter(pod -> OwnerReferences.controllerOf(pod.pod()) != null && queues.job(pod).membership().queue().equals(queue))
        .filter(pod -> handle.podGroups().of(pod) == null).takeWhile(pod -> !steps.isSpent()).forEach(pod -> placeAnywhere(trial, pod));
  }

  private boolean placeAnywhere(Trial trial, PodInfo pod) {
    List<NodeInfo> all = trial.snapshot().nodes();
    List<String> nodes = all.stream().filter(node -> PlannedUsage.mayFit(pod, node, node.requested())).map(NodeInfo::name).toList();
    steps.read(all.size());
    return trial.fits(pod.withNodeName(""), nodes).entrySet().stream()
        .anyMatch(node -> node.getValue().isSuccess() && place(trial, pod, node.getKey()));
  }

  private static boolean place(Trial trial, PodInfo pod, String node) {
    return trial.place(pod.withNodeName(""), node).isSuccess();
  }
}
