package io.berth.opsche.enforce.internal;

import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.WaitingPod;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.room.CustomLimits;
import io.berth.services.internal.room.StartCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a custom plugin's quota or licence for the pods of the active plan.
 *
 * <p>For example, a team is at its quota, one more of its pods waits, and a plan moves one of its replicas. Once the replica is gone, the
 * waiting pod could take the quota on a node outside the plan, and the move would turn into an eviction. So a pod that has been given a node
 * pauses in Permit for one task, in which trials count the planned pods that the {@link CustomLimits} accept. If they accept fewer with the
 * pod than without it, the pod waits for the end of the plan.
 */
final class PlannedFirst {
  /** Only a scheduler that has stalled lets this pass before the next task. */
  private static final Duration PAUSE_LIMIT = Duration.ofMinutes(1);
  private static final String NEEDED = "a pod of a placement plan needs the quota or licence that this pod would take";

  private final Handle handle;
  private final CustomLimits limits;
  private final Supplier<@Nullable Slots> activePlan;

  PlannedFirst(Handle handle, CustomLimits limits, Supplier<@Nullable Slots> activePlan) {
    this.handle = handle;
    this.limits = limits;
    this.activePlan = activePlan;
  }

  PermitDecision permit(PodInfo pod) {
    Slots slots = activePlan.get();
    if (slots == null || Pods.isProtected(pod) || slots.aheadOf(pod, limits::applyTo).isEmpty()) {
      return PermitDecision.ALLOW;
    }
    handle.schedulingExecutor().execute(() -> decide(pod)); // no trial can run inside a cycle
    return PermitDecision.waitAtMost(PAUSE_LIMIT);
  }

  private void decide(PodInfo pod) {
    WaitingPod waiting = handle.waitingPod(pod.uid());
    Slots slots = activePlan.get();
    if (waiting != null && slots != null && displacesPlannedPod(pod, slots)) {
      waiting.reject(SnapshotReader.PLUGIN, NEEDED);
    } else if (waiting != null) {
      waiting.allow(SnapshotReader.PLUGIN);
    }
  }

  /** The members of a gang pause together, and none of them alone may make the difference. */
  private boolean displacesPlannedPod(PodInfo pod, Slots slots) {
    List<PodInfo> planned = slots.aheadOf(pod, limits::applyTo);
    List<PodInfo> gone = new ArrayList<>(slots.remainingVictims());
    int besidePod = accepted(planned, gone);
    if (besidePod == planned.size()) {
      return false;
    }
    handle.waitingPods().stream().filter(other -> other.pendingPlugins().contains(SnapshotReader.PLUGIN))
        .forEach(other -> gone.add(other.pod()));
    return accepted(planned, gone) > besidePod;
  }

  private int accepted(List<PodInfo> planned, List<PodInfo> gone) {
    return handle.planning().trial(trial -> {
      gone.forEach(trial::remove);
      int accepted = 0;
      for (PodInfo pod : planned) {
        accepted += limits.place((StartCheck.EngineTrial) trial, pod.withNodeName(""), pod.nodeName()) ? 1 : 0;
      }
      return accepted;
    });
  }
}
