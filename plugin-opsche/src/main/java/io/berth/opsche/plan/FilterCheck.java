package io.berth.opsche.plan;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Code;
import io.berth.framework.Status;
import io.berth.framework.planning.Trial;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** One run of a plan through the PreFilter and Filter plugins, which turns their rejections into cuts. */
final class FilterCheck {
  private final Trial trial;
  private final PlanSnapshot snapshot;
  private final Plan plan;
  private final Set<SnapshotPod> removed = new HashSet<>();

  FilterCheck(Trial trial, PlanSnapshot snapshot, Plan plan) {
    this.trial = trial;
    this.snapshot = snapshot;
    this.plan = plan;
  }

  /** Applies the plan to the trial. Like the scheduler, it tries a rejected pod again after other pods have arrived. */
  Verdict run() {
    plan.steps().forEach(step -> remove(step.pod()));
    List<Step> accepted = new ArrayList<>(plan.evictions());
    // Gangs arrive last, each as one.
    List<Step> waiting = plan.arrivals().stream().sorted(Comparator.comparing(step -> requireNonNullElse(step.pod().gang(), ""))).toList();
    while (!waiting.isEmpty()) {
      Map<Step, Status> rejected = new LinkedHashMap<>();
      for (Step step : waiting) {
        Status status = trial.place(step.pod().replacement(), step.to());
        if (status.isSuccess()) {
          accepted.add(step);
        } else {
          rejected.put(step, status);
        }
      }
      if (rejected.size() == waiting.size()) {
        return reject(rejected);
      }
      waiting = List.copyOf(rejected.keySet());
    }
    return new Verdict.Valid(Plan.of(accepted));
  }

  private void remove(SnapshotPod pod) {
    if (removed.add(pod)) {
      trial.remove(pod.info());
    }
  }

  private Verdict reject(Map<Step, Status> rejected) {
    Map<String, List<String>> staying = new LinkedHashMap<>();
    snapshot.nodes().forEach(node -> staying.put(node.name(), List.copyOf(movable(node).map(SnapshotPod::uid).toList())));
    List<Cut> cuts = new ArrayList<>();
    rejected.forEach(
        (step, status) -> cutsOnAllNodes(step.pod(), status, staying).filter(cut -> !cut.node().equals(step.to())).forEach(cuts::add));
    for (SnapshotPod pod : snapshot.pending()) {
      if (!removed.contains(pod)) {
        sameRejection(pod, rejected).ifPresent(status -> cutsOnAllNodes(pod, status, staying).forEach(cuts::add));
      }
    }
    for (Step step : rejected.keySet()) {
      cuts.add(new Cut(step.pod().uid(), step.to(), fitsAfterClearing(step) ? staying.getOrDefault(step.to(), List.of()) : List.of()));
    }
    Map.Entry<Step, Status> first = rejected.entrySet().iterator().next();
    String reason = first.getValue().plugin() + " rejects pod " + first.getKey().pod() + " on node " + first.getKey().to();
    return new Verdict.Rejected("Filter", reason + ": " + first.getValue().message(), cuts);
  }

  /** Cuts all nodes on which the same plugin objects, or a large cluster would take one round per node. */
  private Stream<Cut> cutsOnAllNodes(SnapshotPod pod, Status rejection, Map<String, List<String>> staying) {
    Map<String, Status> statuses = trial.fits(pod.replacement(), staying.keySet());
    return staying.entrySet().stream().flatMap(node -> Stream.ofNullable(statuses.get(node.getKey()))
        .filter(status -> isFromSamePlugin(status, rejection))
        .map(status -> new Cut(pod.uid(), node.getKey(), status.code() == Code.UNSCHEDULABLE ? node.getValue() : List.of())));
  }

  /**
   * Returns the rejection that a pod outside of the plan would get in a rejected pod's place. Without cuts of their own, such pods would
   * take one round each. A rejection that evictions might resolve is tried on replicas of the same workload only.
   */
  private Optional<Status> sameRejection(SnapshotPod pod, Map<Step, Status> rejected) {
    String workload = Pods.workload(pod.info());
    Map<String, Status> byNode = new LinkedHashMap<>();
    rejected.forEach((step, status) -> {
      if (status.code() != Code.UNSCHEDULABLE || (workload != null && workload.equals(Pods.workload(step.pod().info())))) {
        byNode.putIfAbsent(step.to(), status);
      }
    });
    Map<String, Status> own = byNode.isEmpty() ? Map.of() : trial.fits(pod.info(), byNode.keySet());
    return byNode.entrySet().stream()
        .filter(node -> isFromSamePlugin(own.getOrDefault(node.getKey(), Status.SUCCESS), node.getValue()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean isFromSamePlugin(Status status, Status rejection) {
    return !status.isSuccess() && Objects.equals(status.plugin(), rejection.plugin());
  }

  /** Returns whether other victims on the destination could help. Leaves the trial without that node's movable pods. */
  private boolean fitsAfterClearing(Step step) {
    movable(Objects.requireNonNull(snapshot.node(step.to()))).toList().forEach(this::remove);
    return trial.fits(step.pod().replacement(), step.to()).isSuccess();
  }

  private Stream<SnapshotPod> movable(SnapshotNode node) {
    return node.pods().stream().filter(pod -> pod.pin() == null && !removed.contains(pod));
  }
}
