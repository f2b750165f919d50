package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.plugins.internal.accounting.NodeNeeds;
import io.berth.resize.plugins.internal.accounting.PlannedUsage;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.search.Choice;
import io.berth.resize.plugins.internal.search.PricedUnit;
import io.berth.resize.plugins.internal.search.StepBudget;
import io.berth.resize.queues.QueueAmounts;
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

  static boolean isReplaced(PricedUnit unit) {
    return OwnerReferences.controllerOf(unit.firstPod().pod()) != null;
  }

  QueueAmounts chargesOf(List<PricedUnit> preempted, Choice choice) {
    List<PricedUnit> replaced = preempted.stream().filter(RestartingVictims::isReplaced).toList();
    return replaced.isEmpty() ? QueueAmounts.ZERO
        : HeldRoom.of(handle).withoutTurns(() -> handle.planning().trial(trial -> restart(replaced, choice, trial)));
  }

  private QueueAmounts restart(List<PricedUnit> units, Choice choice, Trial trial) {
    SchedulerQueues queues = SchedulerQueues.of(handle);
    for (List<PodInfo> gone : List.of(queues.ended().all(), queues.planned().leaving(), choice.victims())) {
      steps.spend((long) StepBudget.TO_REMOVE_IN_TRIAL * gone.size());
      StartCheck.vacate(handle, trial, gone);
    }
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

  private boolean placeAnywhere(Trial trial, PodInfo pod) {
    List<NodeInfo> all = trial.snapshot().nodes();
    List<String> nodes = all.stream().filter(node -> PlannedUsage.mayFit(pod, node, node.requested())).map(NodeInfo::name).toList();
    steps.read(all.size());
    steps.spend(nodes.size());
    return trial.fits(pod.withNodeName(""), nodes).entrySet().stream()
        .anyMatch(node -> node.getValue().isSuccess() && place(trial, pod, node.getKey()));
  }

  private boolean place(Trial trial, PodInfo pod, String node) {
    steps.spend(StepBudget.TO_PLACE_IN_TRIAL);
    return trial.place(pod.withNodeName(""), node).isSuccess();
  }
}
