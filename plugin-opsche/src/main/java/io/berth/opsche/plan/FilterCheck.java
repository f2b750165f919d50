package io.berth.opsche.plan;

import io.berth.framework.Code;
import io.berth.framework.Status;
import io.berth.framework.planning.Trial;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    List<Step> waiting = plan.arrivals();
    while (!waiting.isEmpty()) {
      Map<Step, Status> rejected = new LinkedHashMap<>();
      for (Step step : waiting) {
        Status status = trial.place(step.pod().info(), step.to());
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
    // All nodes on which the same plugin objects are cut at once, or a large cluster would take one round per node.
    rejected.forEach((step, status) -> {
      Map<String, Status> elsewhere = trial.fits(step.pod().info(), staying.keySet());
      staying.forEach((node, pods) -> {
        Status other = elsewhere.getOrDefault(node, Status.SUCCESS);
        if (!node.equals(step.to()) && !other.isSuccess() && Objects.equals(other.plugin(), status.plugin())) {
          cuts.add(new Cut(step.pod().uid(), node, other.code() == Code.UNSCHEDULABLE ? pods : List.of()));
        }
      });
    });
    for (Step step : rejected.keySet()) {
      cuts.add(new Cut(step.pod().uid(), step.to(), fitsAfterClearing(step) ? staying.getOrDefault(step.to(), List.of()) : List.of()));
    }
    Map.Entry<Step, Status> first = rejected.entrySet().iterator().next();
    String reason = first.getValue().plugin() + " rejects pod " + first.getKey().pod() + " on node " + first.getKey().to();
    return new Verdict.Rejected("Filter", reason + ": " + first.getValue().message(), cuts);
  }

  /** Returns whether other victims on the destination could help. Leaves the trial without that node's movable pods. */
  private boolean fitsAfterClearing(Step step) {
    movable(Objects.requireNonNull(snapshot.node(step.to()))).toList().forEach(this::remove);
    return trial.fits(step.pod().info(), step.to()).isSuccess();
  }

  private Stream<SnapshotPod> movable(SnapshotNode node) {
    return node.pods().stream().filter(pod -> pod.pin() == null && !removed.contains(pod));
  }
}
