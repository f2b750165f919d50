package io.berth.scheduler.internal.events;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.services.internal.base.AdmissionFailures.Finding;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.DecisionLog;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds the pods that their kubelets have rejected at admission, for the {@link AdmissionFailures}. For the scheduler's thread.
 *
 * <p>The watch leaves out failed pods, so it reports such a pod as deleted, in its state before the rejection. A bound pod that vanishes
 * before its kubelet has written a status is therefore read once. Few reads run at a time, since they share the client with bindings.
 */
public final class VanishedPods {
  private static final Logger LOG = LoggerFactory.getLogger(VanishedPods.class);
  private static final int MOST_READS_IN_FLIGHT = 2;
  private static final int MOST_WAITING_READS = 500;
  private static final int MOST_REPORTED_NODES = 5000;
  private static final Duration BETWEEN_EVENTS = Duration.ofMinutes(5);

  private final AdmissionFailures failures;
  private final Predicate<PodInfo> isFollowed;
  private final Cluster cluster;
  private final SchedulerCache cache;
  private final Executor thread;
  private final Timers timers;
  private final Queue<PodInfo> toRead = new ArrayDeque<>();
  private final Map<String, Instant> lastEvents = BoundedMaps.keepingLast(MOST_REPORTED_NODES);
  private int readsInFlight;

  /**
   * Creates the reader of one scheduler.
   *
   * @param isFollowed whether this scheduler leads, and the pod's profile avoids nodes after a rejection
   */
  public VanishedPods(AdmissionFailures failures, Predicate<PodInfo> isFollowed, Cluster cluster, SchedulerCache cache, Executor thread,
      Timers timers) {
    this.failures = failures;
    this.isFollowed = isFollowed;
    this.cluster = cluster;
    this.cache = cache;
    this.thread = thread;
    this.timers = timers;
  }

  void updated(PodInfo before, PodInfo pod) {
    if (before.nodeName().isEmpty() && !pod.nodeName().isEmpty()) {
      failures.bound(pod);
    }
    if (!isAdmitted(before) && isAdmitted(pod)) {
      failures.admitted(pod);
    }
  }

  /**
   * Is called with the last state in which the pod had not ended.
   *
   * @param ended the pod's final state, if the watch has reported it
   */
  void removed(PodInfo pod, @Nullable PodInfo ended) {
    if (!mayBeRejected(pod) || !isFollowed.test(pod) || cache.node(pod.nodeName()) == null || !failures.suspect(pod)) {
      return;
    }
    if (ended != null) {
      conclude(pod, ended.pod());
    } else if (toRead.size() < MOST_WAITING_READS) {
      toRead.add(pod);
      readNext();
    } else {
      conclude(pod, null);
    }
  }

  /** A victim without a grace period may vanish without a deletion timestamp, but it has the condition. */
  private static boolean mayBeRejected(PodInfo pod) {
    return !pod.nodeName().isEmpty() && !isAdmitted(pod) && !pod.terminating()
        && PodConditions.ifTrue(pod.pod(), "DisruptionTarget").isEmpty();
  }

  /** These controllers never delete a failed pod, so a pod of theirs that no longer exists was deleted by another client. */
  private static boolean keepsFailedPods(PodInfo pod) {
    return OwnerReferences.hasControllerOfKind(pod.pod(), "Job") || OwnerReferences.hasControllerOfKind(pod.pod(), "ReplicaSet");
  }

  /** A kubelet sets the start time with its first status, before it pulls any image. */
  private static boolean isAdmitted(PodInfo pod) {
    return pod.startTime() != null || PodPhases.of(pod.pod()).equals("Running");
  }

  private void readNext() {
    while (readsInFlight < MOST_READS_IN_FLIGHT && !toRead.isEmpty()) {
      PodInfo pod = toRead.remove();
      readsInFlight++;
      cluster.get(ObjectRef.of(ResourceKind.PODS, pod.pod())).thenAcceptAsync(outcome -> {
        readsInFlight--;
        if (outcome instanceof WriteOutcome.NotFound<Pod> && keepsFailedPods(pod)) {
          failures.conclude(pod, Finding.NOT_REJECTED);
        } else {
          conclude(pod, outcome instanceof WriteOutcome.Done<Pod>(Pod found) ? found : null);
        }
        readNext();
      }, thread);
    }
  }

  private void conclude(PodInfo pod, @Nullable Pod found) {
    if (found == null || !pod.uid().equals(found.getMetadata().getUid())) {
      if (failures.conclude(pod, Finding.UNKNOWN)) {
        report(pod, "Pods vanish from this node before its kubelet has admitted them");
      }
      return;
    }
    // A pod whose containers have failed has its reasons in their statuses, and none of its own.
    String reason = PodPhases.of(found).equals("Failed") ? Objects.toString(found.getStatus().getReason(), "") : "";
    if (failures.conclude(pod, reason.isEmpty() ? Finding.NOT_REJECTED : Finding.REJECTED)) {
      report(pod, "The kubelet has rejected a pod with the reason " + reason);
    }
  }

  /** The event names no pod, since other tenants can read it. */
  private void report(PodInfo pod, String problem) {
    NodeInfo node = cache.node(pod.nodeName());
    Instant now = timers.now();
    if (node == null || now.isBefore(lastEvents.getOrDefault(node.name(), Instant.MIN).plus(BETWEEN_EVENTS))) {
      return;
    }
    lastEvents.put(node.name(), now);
    var note = EventNote.warning("FailedAdmission", "Scheduling", problem + "; the pods of that workload now prefer other nodes",
        pod.schedulerName());
    DecisionLog.at(Level.INFO, LOG, timers).log("pod {} on node {}: {}", pod.key(), node.name(), note.note());
    cluster.event(ObjectRef.of(ResourceKind.NODES, node.node()), note);
  }
}
