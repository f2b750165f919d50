package io.berth.whatif.internal.report;

import io.berth.services.internal.waiting.WaitReason;
import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.Placement;
import io.berth.whatif.result.Preemption;
import java.util.List;
import java.util.Map;

/**
 * What came of a simulation. Immutable.
 *
 * @param counts how many of what
 * @param placements the pods that were placed, in the order of the input
 * @param pending the pods that were not, in the order of the input
 * @param leftOut the pods that are bound to nodes which are not in the input
 * @param preempted the pods that were evicted for others, in order
 * @param before what the nodes gave away before
 * @param after what they give away now, the same nodes in the same order
 * @param devicesBefore the devices and their holders before
 * @param devicesAfter the devices and their holders now
 * @param explanations of the pods that the user asked about
 * @param warnings what was left out or may surprise
 * @param controllers changes, drains and incomplete workloads
 * @param changesRun whether the applied manifests run, and have cost no other pod its place
 * @param refusals those of the pending pods, by {@code namespace/name}
 */
public record Report(
    Counts counts,
    List<Placement> placements,
    List<PendingPod> pending,
    List<Placement> leftOut,
    List<Preemption> preempted,
    Utilisation before,
    Utilisation after,
    Devices devicesBefore,
    Devices devicesAfter,
    List<Explained> explanations,
    List<String> warnings,
    ControllerReport controllers,
    boolean changesRun,
    Map<String, WaitReason> refusals) {

  public Report {
    placements = List.copyOf(placements);
    pending = List.copyOf(pending);
    leftOut = List.copyOf(leftOut);
    preempted = List.copyOf(preempted);
    explanations = List.copyOf(explanations);
    warnings = List.copyOf(warnings);
    refusals = Map.copyOf(refusals);
  }

  public WaitReason reasonOf(PendingPod pod) {
    return refusals.getOrDefault(pod.namespace() + "/" + pod.pod(), WaitReason.NONE);
  }

  /**
   * How many of what.
   *
   * @param nodes nodes
   * @param running pods that were on a node before
   * @param finished pods that have succeeded or failed; they are left out
   * @param unknownNode pods bound to a node that is not in the input; they are left out
   * @param fromWorkloads pods that were added for workloads
   * @param volumesIgnored pods whose volumes were ignored
   * @param toPlace pods that were to be placed
   * @param gone how many of those were deleted again
   * @param evictedByPlans pods that plans have evicted, also to move them
   */
  public record Counts(
      int nodes, int running, int finished, int unknownNode, int fromWorkloads, int volumesIgnored, int toPlace, int gone,
      int evictedByPlans) {}
}
