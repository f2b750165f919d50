package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.room.RoomTracker;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The jobs that wait for room, with or without a queue. One of its pods stands for each job. */
final class UnplacedJobs {
  private final Handle handle;

  UnplacedJobs(Handle handle) {
    this.handle = handle;
  }

  /** Returns the jobs in the order of the scheduling queue, without those that have won their room. */
  List<PodInfo> list(Predicate<PodInfo> which) {
    Set<Object> seen = new HashSet<>();
    List<PodInfo> jobs = new ArrayList<>();
    for (PodWait wait : handle.podWaits()) {
      PodInfo pod = wait.pod();
      if (isUnplaced(pod) && which.test(pod) && seen.add(keyOf(pod))) {
        jobs.add(pod);
      }
    }
    return jobs;
  }

  /** Returns a key that stays the same while the job waits. */
  String keyOf(PodInfo job) {
    return GangLookup.gangOf(handle.podGroups(), job) instanceof IndexedGroup gang ? gang.id() : job.uid();
  }

  /** Returns the job's name for a message in this namespace. */
  String nameOf(PodInfo job, String namespace) {
    if (!job.namespace().equals(namespace)) {
      return "a job in another namespace";
    }
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    return gang == null ? "pod " + job.key() : "gang " + gang.root().name();
  }

  /** Returns whether the pod has yet to get a node or to win its room. */
  boolean isWaiting(PodInfo pod) {
    PodWait wait = handle.podWait(pod.uid());
    return wait != null && isUnplaced(wait.pod());
  }

  private boolean isUnplaced(PodInfo pod) {
    return pod.nodeName().isEmpty() && !pod.terminating() && pod.schedulingGates().isEmpty() && handle.room().reservationOf(pod) == null;
  }

  /** Returns the pods that must start together. */
  List<PodInfo> podsOf(PodInfo job) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    return gang == null ? List.of(job) : gang.neededWith(job);
  }

  /** Returns the job's pods with their nodes if it would start in the room that is free after these pods have started. */
  Optional<List<PodInfo>> placeNow(PodInfo job, List<PodInfo> started) {
    return placeIn(job, TrialView.REAL, started);
  }

  /** Returns as many of a gang's pending members as would start in free room, with their nodes. */
  List<PodInfo> placeMostNow(IndexedGroup gang) {
    List<PodInfo> pending = gang.pending();
    return LoopFailures.forJob("the search for a start", pending.getFirst(), () -> TrialView.REAL.assuming(Assumption.NO_PAUSES)
        .trial(handle, trial -> gang.searchRanked(trial, pending, _ -> Comparator.naturalOrder()).placed()), List::of);
  }

  /**
   * Returns the job's pods with their nodes if it would start without any victim.
   *
   * @param gone the pods that have left, besides those that are leaving anyway
   * @param started the pending pods that start first, each on the node that it names
   */
  Optional<List<PodInfo>> place(PodInfo job, List<PodInfo> gone, List<PodInfo> started) {
    return placeIn(job, TrialView.REAL.without(RoomTracker.of(handle).leavingPods()).without(gone), started);
  }

  private Optional<List<PodInfo>> placeIn(PodInfo job, TrialView view, List<PodInfo> started) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    List<PodInfo> needed = podsOf(job);
    return needed.isEmpty() ? Optional.empty() : LoopFailures.forJob("the search for a start", job,
        () -> view.assuming(Assumption.NO_PAUSES).trial(handle, trial -> {
          for (PodInfo pod : started) {
            trial.remove(pod); // it may be on its way to another node by now
            trial.place(pod.withNodeName(""), pod.nodeName());
          }
          PodGroupFit fit = StartCheck.placeWithoutVictims(trial, needed, gang);
          return fit.status().isSuccess() ? Optional.of(fit.placed()) : Optional.<List<PodInfo>>empty();
        }), Optional::empty);
  }
}
