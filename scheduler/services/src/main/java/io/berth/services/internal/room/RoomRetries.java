package io.berth.services.internal.room;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The retries of pods that held room has kept out. No event of the cluster shows that a hold has ended, so each hold records the pods that
 * it has rejected, and this class wakes them.
 */
public final class RoomRetries {
  private final RoomTracker room;
  private final HeldRoom held;
  private final RoomPrecedence precedence;
  private final List<List<PodInfo>> dueRetries = new ArrayList<>();

  RoomRetries(RoomTracker room, HeldRoom held, RoomPrecedence precedence) {
    this.room = room;
    this.held = held;
    this.precedence = precedence;
  }

  /**
   * Has a pod retried when one of these {@link RoomPrecedence#jobsAgainst} it ends. They are closed to it, unless the view closes a last
   * resort.
   */
  public void retryAfterJobs(List<JobRoom> against, PodInfo pod) {
    if (held.view().assumes(Assumption.LAST_RESORT_CLOSED)) {
      against.forEach(job -> job.retryLater(pod));
    } else {
      against.forEach(job -> job.keptOut.putIfAbsent(pod.uid(), pod));
    }
  }

  /** Has a pod retried when room is no longer held for a winner. */
  public void retryAfter(PodInfo winner, PodInfo pod) {
    Optional.ofNullable(room.slotOf(winner)).ifPresent(slot -> slot.retryLater(pod));
  }

  /**
   * Has a pod retried when a plan or a lower priority no longer holds room against it, for a search that has failed without a trial. The
   * lost nomination of any other winner wakes the pod by itself.
   */
  public void retryAfterFirmHolds(PodInfo pod) {
    held.firmHolds()
        .filter(slot -> slot.reservation.managedBy == ManagedBy.PLUGIN || slot.pod().priority() < pod.priority())
        .filter(slot -> precedence.excludes(slot, pod, false))
        .forEach(slot -> slot.retryLater(pod));
  }

  /** Returns whether a hold has kept out a member of a job, and would admit it now. The first such member stands for the others. */
  public boolean hasOpenedTo(List<PodInfo> members) {
    for (JobRoom job : held.jobs()) {
      for (PodInfo member : members) {
        if (job.keptOut.containsKey(member.uid())) {
          if (job.accessOf(member) != JobRoom.Access.CLOSED) {
            return true;
          }
          break;
        }
      }
    }
    return false;
  }

  /** Retries the pods that a hold has kept out. One whose pods have rules about other pods also closes topology domains. */
  public void retryKeptOut(JobRoom job) {
    if (HeldDomains.hasRules(job)) {
      retry(job.keptOut);
    } else {
      retryOn(job.closedNodes, job.keptOut);
    }
  }

  /** Retries the pods that a job's hold has kept out, if it no longer applies to one of them. */
  void retryIfOpened(JobRoom job) {
    if (job.keptOut.values().stream().anyMatch(pod -> !precedence.isAgainst(job, pod))) {
      retryKeptOut(job);
    }
  }

  /** Retries and forgets the pods that a hold has kept out. It takes a later task, since the scheduling queue may be changing. */
  void retry(Map<String, PodInfo> keptOut) {
    retryWith(keptOut, pods -> room.handle().activator().activate(pods));
  }

  /** As {@link #retry}, for a hold that has closed nothing but these nodes. */
  private void retryOn(Set<String> nodes, Map<String, PodInfo> keptOut) {
    retryWith(keptOut, pods -> room.parts().engine().offer(pods, nodes, room.handle().activator()));
  }

  private void retryWith(Map<String, PodInfo> keptOut, Consumer<List<PodInfo>> wake) {
    if (!keptOut.isEmpty()) {
      List<PodInfo> pods = List.copyOf(keptOut.values());
      keptOut.clear();
      dueRetries.add(pods);
      room.handle().schedulingExecutor().execute(() -> {
        dueRetries.remove(pods);
        wake.accept(room.parts().engine().orTheirLeaders(pods));
      });
    }
  }

  /** Returns whether a hold has ceased to keep out the pod, and a later task will retry it. */
  public boolean isRetryDue(PodInfo pod) {
    return dueRetries.stream().flatMap(List::stream).anyMatch(due -> due.uid().equals(pod.uid()));
  }
}
