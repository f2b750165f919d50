package io.berth.opsche.enforce.internal;

import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.solver.internal.Planner;
import io.berth.services.internal.SchedulerServices;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The state machine that takes one run at a time from a snapshot to its end. For the plugin and its triggers; not for embedders. */
public interface Enforcer {
  /** The event that is published when a run has lifted its restrictions. */
  ClusterEvent<PlanEvent> RELEASED = ClusterEvent.of(EventResource.published("OPSchePlan", PlanEvent.class), ActionType.DELETE);

  /** Creates an idle enforcer; call it while plugins are created. */
  static Enforcer create(Handle handle, OpscheArgs args, Planner planner, PlanObserver observer) {
    return new PlanMachine(handle, SchedulerServices.of(handle), args, planner, new RunReporter(handle, observer));
  }

  /** Returns the current state. */
  PlanState state();

  /**
   * Starts a run.
   *
   * @param progress also observes this run
   * @throws IllegalStateException unless the state is {@link PlanState#IDLE}
   */
  void start(PlanSnapshot snapshot, PlanObserver progress);

  /**
   * Starts a run for a program's plan.
   *
   * @param progress also observes this run
   * @throws IllegalStateException unless the state is {@link PlanState#IDLE}
   */
  default void startSubmitted(Supplier<PlanSnapshot> snapshot, Map<String, String> nodesByPod, PlanObserver progress) {
    throw new UnsupportedOperationException("this enforcer takes no submitted plans");
  }

  /** Cancels the run if it is solving. An installed plan is not affected. */
  void cancelSolving(String reason);

  /** Returns the restriction on a pending pod. A replacement takes a unit of its workload's quota on the first call. */
  Restriction restrictionOf(PodInfo pod);

  /** Returns whether the active plan evicts from the node or places on it. */
  boolean touches(String node);

  /** Returns the nodes of the active plan that a pod without a restriction must not choose in the trial which has this snapshot. */
  default Set<String> closedInTrial(PodInfo pod, Snapshot trial) {
    return Set.of();
  }

  /** Checks that the pod may have the node, and records its reservation. Idempotent. */
  Status reserve(PodInfo pod, String node);

  /** Decides whether a pod that has been given a node leaves the planned pods what custom plugins count for them. */
  default PermitDecision permit(PodInfo pod) {
    return PermitDecision.ALLOW;
  }

  /** Takes back a reservation, if the active plan has one for the pod. */
  void unreserve(PodInfo pod);

  /** Reports that the pod fits no node. */
  void unfit(PodInfo pod);

  /** The effect of the current state on one pod. */
  sealed interface Restriction {
    /** The pod is scheduled as usual. */
    record None() implements Restriction {}

    /** The pod may have any node that the plan does not touch. */
    record OtherNodes() implements Restriction {}

    /** The pod may have only its planned node. */
    record OneNode(String node) implements Restriction {}

    /** The pod waits. */
    record Held(Status status) implements Restriction {}
  }
}
