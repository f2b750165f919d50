package io.berth.examples.alone;

import io.berth.framework.PluginFactory;
import io.berth.framework.resource.Resources;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.Solver;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A solver that makes room for one pending pod by one move. It compares requests only; validation checks the rest. */
final class OneMove {
  private OneMove() {}

  static final Solver SOLVER = (problem, work, stop) -> CompletableFuture.supplyAsync(() -> oneMove(problem.snapshot()), work);

  static PluginFactory plugin() {
    return Opsche.factory(OpscheArgs.DEFAULT, SOLVER, PlanObserver.NONE);
  }

  private static Plan oneMove(PlanSnapshot cluster) {
    for (SnapshotPod pod : cluster.pending()) {
      for (SnapshotNode from : cluster.nodes()) {
        for (SnapshotPod moved : from.pods()) {
          if (moved.pin() == null && pod.requests().fits(from.allocatable(), used(from).minus(moved.holds()))) {
            for (SnapshotNode to : cluster.nodes()) {
              if (!to.equals(from) && moved.requests().fits(to.allocatable(), used(to))) {
                return Plan.of(List.of(new Step(pod, from.name()), new Step(moved, to.name())));
              }
            }
          }
        }
      }
    }
    return Plan.EMPTY;
  }

  private static Resources used(SnapshotNode node) {
    return node.pods().stream().map(SnapshotPod::holds).reduce(Resources.EMPTY, Resources::plus);
  }
}
