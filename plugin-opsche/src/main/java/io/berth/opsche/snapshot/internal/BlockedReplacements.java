package io.berth.opsche.snapshot.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.snapshot.Pin;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.CustomLimits;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The running pods whose replacements a custom PreEnqueue plugin would hold back, as in a change freeze. Validation would find them too, but
 * only a few in each round of the solver.
 */
final class BlockedReplacements {
  private BlockedReplacements() {}

  /**
   * Returns the reason for each such pod by UID. One trial asks about all replacements. A quota that is used up refuses them only while the
   * old pods run, so each refusal is checked again without the pod. If that helps, it is taken to help the workload's other pods too.
   */
  static Map<String, Pin> among(Stream<PodInfo> running, ReplacingControllers owners, Handle handle) {
    CustomLimits limits = SchedulerServices.of(handle).customLimits;
    if (!limits.hasGates()) {
      return Map.of();
    }
    Function<PodInfo, Status> gate = pod -> limits.preEnqueue(owners.predict(pod).replacement());
    List<PodInfo> refused = handle.planning().trial(trial -> running.filter(pod -> !gate.apply(pod).isSuccess()).toList());
    Map<String, Pin> pins = new HashMap<>();
    Set<String> admittedWorkloads = new HashSet<>();
    for (PodInfo pod : refused) {
      String workload = requireNonNullElse(ControllerRef.keyOf(pod), pod.uid());
      Status status = admittedWorkloads.contains(workload) ? Status.SUCCESS : handle.planning().trial(trial -> {
        trial.remove(pod);
        return gate.apply(pod);
      });
      if (status.isSuccess()) {
        admittedWorkloads.add(workload);
      } else {
        SchedulerServices.of(handle).rejectionKinds.noteRefusal(status.plugin());
        pins.put(pod.uid(), Pin.ofBlockedReplacement(status));
      }
    }
    return Collections.unmodifiableMap(pins);
  }
}
