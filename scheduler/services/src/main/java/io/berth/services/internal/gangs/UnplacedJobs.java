package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
      if (pod.nodeName().isEmpty() && !pod.terminating() && pod.schedulingGates().isEmpty() && handle.room().reservationOf(pod) == null
          && which.test(pod) && seen.add(keyOf(pod))) {
        jobs.add(pod);
      }
    }
    return jobs;
  }

  /** Returns a key that stays the same while the job waits. */
  String keyOf(PodInfo job) {
    return GangLookup.gangOf(handle.podGroups(), job) instanceof IndexedGroup gang ? gang.id() : job.uid();
  }

  String nameOf(PodInfo job) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    return gang == null ? "pod " + job.key() : "gang " + gang.root().name();
  }

  /** Returns whether the job would start without any victim if these pods were gone. */
  boolean wouldStart(PodInfo job, List<PodInfo> gone) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), job);
    List<PodInfo> needed = gang == null ? List.of(job) : gang.neededWith(job);
    return !needed.isEmpty() && LoopFailures.forJob("the search for a start", job,
        () -> StartCheck.withoutVictims(handle, needed, gang, TrialView.REAL.assuming(Assumption.NO_PAUSES).without(gone)).isSuccess(),
        () -> false);
  }
}
