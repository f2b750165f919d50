package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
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
    return pod.nodeName().isEmpty() && !pod.terminating() && pod.schedulingGates().isEmpty() && handle.room().reservationOf(pod) == null
        && !RoomTracker.of(handle).parts().queueRules().get().isPaused(pod);
  }

  /** Returns the pods that must start together. */
  List<PodInfo> podsOf(PodInfo job) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    return gang == null ? List.of(latest(job)) : gang.neededWith(latest(job));
  }

  /** A claim keeps its pods for minutes, in which a label may put them on hold or into another queue. */
  private PodInfo latest(PodInfo pod) {
    PodWait wait = handle.podWait(pod.uid());
    return wait == null ? pod : wait.pod();
  }

  /** Returns the first jobs, up to the one with which they have this many pods. */
  List<PodInfo> firstWithin(int pods, List<PodInfo> jobs) {
    int count = 0;
    for (int sum = 0; count < jobs.size() && sum < pods; count++) {
      sum += podsOf(jobs.get(count)).size();
    }
    return jobs.subList(0, count);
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

  /** Runs a function on the cluster without the pods that are leaving anyway. */
  <T> T afterDepartures(Function<LaterCluster, T> questions) {
    return TrialView.REAL.assuming(Assumption.NO_PAUSES, Assumption.HOSTS_SEARCHES).without(RoomTracker.of(handle).leavingPods())
        .trial(handle, trial -> questions.apply(new LaterCluster(trial)));
  }

  /** One trial for many jobs. Removing the pods of all failing jobs anew for each of them would cost the square of the cluster's size. */
  final class LaterCluster {
    private final Trial trial;

    private LaterCluster(Trial trial) {
      this.trial = trial;
    }

    /** Removes the pods for all later questions. */
    void remove(List<PodInfo> pods) {
      StartCheck.vacate(handle, trial, pods);
    }

    /**
     * Puts pending pods on the nodes that they name, for all later questions. Places none and returns false unless all pass PreEnqueue and
     * fit there.
     */
    boolean start(List<PodInfo> placed) {
      List<PodInfo> pods = placed.stream().map(pod -> latest(pod).withNodeName(pod.nodeName())).toList();
      if (!StartCheck.admit(trial, pods).isSuccess()) {
        return false;
      }
      boolean allFit = startIn(trial, pods);
      if (!allFit) {
        pods.forEach(trial::remove);
      }
      return allFit;
    }

    /** Returns the job's pods with their nodes if it would start without any victim, once these pods are gone too. Changes nothing. */
    Optional<List<PodInfo>> place(PodInfo job, List<PodInfo> gone) {
      return placeIn(job, TrialView.REAL.without(gone), List.of());
    }

    /** As {@link #place}, for each job by itself. Returns the pods by the key of each job that would start. */
    Map<String, List<PodInfo>> placeEach(List<PodInfo> jobs, List<PodInfo> gone) {
      return TrialView.REAL.without(gone).trial(handle, _ -> {
        Map<String, List<PodInfo>> placed = new HashMap<>();
        jobs.forEach(job -> place(job, List.of()).ifPresent(pods -> placed.put(keyOf(job), pods)));
        return placed;
      });
    }
  }

  private static boolean startIn(Trial trial, List<PodInfo> pods) {
    boolean allFit = true;
    for (PodInfo pod : pods) {
      trial.remove(pod); // it may be on its way to another node by now
      allFit &= trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess();
    }
    return allFit;
  }

  private Optional<List<PodInfo>> placeIn(PodInfo job, TrialView view, List<PodInfo> started) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    List<PodInfo> needed = podsOf(job);
    return needed.isEmpty() ? Optional.empty() : LoopFailures.forJob("the search for a start", job,
        () -> view.assuming(Assumption.NO_PAUSES).trial(handle, trial -> {
          startIn(trial, started);
          PodGroupFit fit = StartCheck.placeWithoutVictims(trial, needed, gang);
          return fit.status().isSuccess() ? Optional.of(fit.placed()) : Optional.<List<PodInfo>>empty();
        }), Optional::empty);
  }
}
