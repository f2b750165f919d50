package io.berth.scheduler.internal.cycle;

import io.berth.framework.NominatingInfo;
import io.berth.framework.Timers;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a pod's condition and nomination, when they differ from what the pod has.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (updatePod) and pkg/api/v1/pod/util.go (UpdatePodCondition), v1.38.0-rc.0.
 */
final class PodStatusWriter {
  /** The reason of a held pod. Autoscalers add nodes for the reason Unschedulable only. */
  static final String HELD = "SchedulingHeld";

  private static final String POD_SCHEDULED = "PodScheduled";

  private final PodPatches patches;
  private final Timers timers;

  /** The reason last written for each pod that has been reported as held; the pod's own condition may lag behind it. */
  private final Map<String, String> lastReasons = new HashMap<>();

  PodStatusWriter(PodPatches patches, Timers timers) {
    this.patches = patches;
    this.timers = timers;
  }

  /** The pod is not scheduled, and why. */
  void notScheduled(PodInfo pod, String reason, String text, NominatingInfo nominating) {
    String message = ControlCharacters.forCondition(text); // as the pod will have it
    PodCondition old = PodConditions.find(pod.pod(), POD_SCHEDULED);
    boolean sameStatus = old != null && "False".equals(old.getStatus());
    String last = reason.equals(HELD) ? lastReasons.put(pod.uid(), reason) : lastReasons.replace(pod.uid(), reason);
    boolean changed = (last != null && !last.equals(reason)) || !sameStatus || !reason.equals(old.getReason()) || !message.equals(old.getMessage());
    String nomination = nomination(pod, nominating);
    if (!changed) {
      patches.dropReport(pod.uid()); // it would replace the right condition
    }
    if (!changed && nomination == null) {
      return;
    }
    patches.write(pod, new PodStatusPatch(changed ? List.of(newCondition(pod, reason, message)) : List.of(), nomination));
  }

  static boolean hasReason(PodInfo pod, String reason) {
    PodCondition condition = PodConditions.find(pod.pod(), POD_SCHEDULED);
    return condition != null && reason.equals(condition.getReason());
  }

  /** Returns the message of the pod's condition, or the empty string. */
  static String messageOf(PodInfo pod) {
    PodCondition condition = PodConditions.find(pod.pod(), POD_SCHEDULED);
    return condition == null ? "" : Objects.requireNonNullElse(condition.getMessage(), "");
  }

  /** Writes that a plugin holds the pod. */
  void held(PodInfo pod, String message, Runnable onFailure) {
    lastReasons.put(pod.uid(), HELD);
    patches.write(pod, new PodStatusPatch(List.of(newCondition(pod, HELD, message)), null), onFailure);
  }

  /** Returns the message that a scheduler before this one has written, or the empty string. */
  String messageOfEarlierRun(PodInfo pod) {
    return lastReasons.containsKey(pod.uid()) ? "" : messageOf(pod);
  }

  private PodCondition newCondition(PodInfo pod, String reason, String message) {
    PodCondition old = PodConditions.find(pod.pod(), POD_SCHEDULED);
    boolean sameStatus = old != null && "False".equals(old.getStatus());
    return new PodConditionBuilder()
        .withType(POD_SCHEDULED)
        .withStatus("False")
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(pod.pod().getMetadata().getGeneration())
        .withLastProbeTime(old == null ? null : old.getLastProbeTime())
        .withLastTransitionTime(sameStatus ? old.getLastTransitionTime() : timers.now().truncatedTo(ChronoUnit.SECONDS).toString())
        .build();
  }

  /** The pod is about to be bound to the node; tells others, such as an autoscaler, early. */
  void nominated(PodInfo pod, String nodeName) {
    nominated(pod, NominatingInfo.override(nodeName));
  }

  /** Writes the nomination, and leaves the condition as it is. */
  void nominated(PodInfo pod, NominatingInfo nominating) {
    String nomination = nomination(pod, nominating);
    if (nomination != null) {
      patches.write(pod, new PodStatusPatch(List.of(), nomination));
    }
  }

  /** Returns whether the pod has a nomination in the cluster, or one is on its way there. */
  boolean isNominated(PodInfo pod) {
    return !patches.nomination(pod).isEmpty();
  }

  /** Writes a {@link LateNomination} in its turn among the reports. */
  void nominatedLate(PodInfo pod, String nodeName) {
    if (!patches.nomination(pod).equals(nodeName)) {
      patches.reportNomination(pod, nodeName);
    }
  }

  void dropLateNomination(String uid) {
    patches.dropNominationReport(uid);
  }

  /** Runs the task when all that was written of the pod has its outcome; at once if nothing is open. */
  void whenWritten(PodInfo pod, Runnable task) {
    patches.whenWritten(pod.uid(), task);
  }

  private @Nullable String nomination(PodInfo pod, NominatingInfo nominating) {
    boolean changes =
        nominating.mode() == NominatingInfo.Mode.OVERRIDE
            && !patches.nomination(pod).equals(nominating.nominatedNodeName());
    return changes ? nominating.nominatedNodeName() : null;
  }

  void close() {
    patches.close();
  }

  /** The pod is bound or gone. */
  void forget(String uid) {
    lastReasons.remove(uid);
    patches.forget(uid);
  }
}
