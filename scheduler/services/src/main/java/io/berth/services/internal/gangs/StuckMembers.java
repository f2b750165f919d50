package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The words for the members of a gang that no controller replaces without help. */
final class StuckMembers {
  private StuckMembers() {}

  /** Returns an addition to a reason or an event that names such a member and the way out, or the empty string. */
  static String note(IndexedGroup gang, Instant now, SortedMap<String, String> failedIndexesByJob) {
    List<PodInfo> overdue = gang.overdue(now);
    if (!overdue.isEmpty()) {
      PodInfo first = overdue.get(0);
      return "; member " + first.name() + " is still terminating on node " + first.nodeName()
          + (overdue.size() > 1 ? " (one of " + overdue.size() + " such pods)" : "")
          + ": if the node is lost, delete the Node or give it the taint node.kubernetes.io/out-of-service";
    }
    return failedIndexesByJob.entrySet().stream().filter(job -> gang.hasController(job.getKey())).map(Map.Entry::getValue).findFirst()
        .map(indexes -> "; its Job has failedIndexes " + indexes
            + ", which get no further pod: create the Job again, with maxFailedIndexes: 0")
        .orElse("");
  }
}
