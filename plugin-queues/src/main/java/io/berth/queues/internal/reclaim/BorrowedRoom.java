package io.berth.queues.internal.reclaim;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.limits.Gangs;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.TrialView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests of borrowers that only wait for leaving pods. No work is lost if such a request is given up, so it yields to a job within its
 * quota before any running job does.
 *
 * <p>For example, a rollout deletes a pod, and a job without a quota reserves its GPU. A second later the new pod arrives. It gets that GPU,
 * and evicts no other borrower.
 */
record BorrowedRoom(List<Reservation> requests) {
  static final BorrowedRoom NONE = new BorrowedRoom(List.of());

  /** Returns the requests that yield to a job, oldest first. */
  static BorrowedRoom yieldingTo(AskingJob job, SharedFairShare shared) {
    Gangs gangs = shared.limits.gangs();
    Predicate<PodInfo> isBorrower = pod -> shared.queues.pending().of(pod) != null && !pod.isSystemCritical()
        && shared.queues.job(pod).membership().preemptible() && gangs.standingOf(job.head()).isOwnerAgainst(gangs.standingOf(pod));
    List<Reservation> yielding = new ArrayList<>();
    Set<String> earlierVictims = new HashSet<>();
    for (Reservation each : job.handle().room().reservations()) {
      RoomRequest request = each.request();
      if ((onlyWaits(request) || onlyShares(request, earlierVictims)) && winnersOf(each).allMatch(isBorrower)) {
        yielding.add(each);
      }
      request.victims().forEach(victim -> earlierVictims.add(victim.pod().uid()));
    }
    return new BorrowedRoom(List.copyOf(yielding));
  }

  /** Two pods that preempt in one instant may name the same victim. It goes for the first, so the second has evicted no pod. */
  private static boolean onlyShares(RoomRequest request, Set<String> earlierVictims) {
    return request.cause() == EvictionCause.PREEMPTION && !request.victims().isEmpty()
        && request.victims().stream().allMatch(victim -> !victim.pod().terminating() && earlierVictims.contains(victim.pod().uid()));
  }

  /** A resumed request, or a repeated one of a preemptor's cycle, may have had victims before. */
  private static boolean onlyWaits(RoomRequest request) {
    return request.victims().isEmpty() && !request.isResumed()
        && List.of(PluginNames.FAIR_SHARE, PluginNames.QUEUE_CAPACITY).contains(request.plugin());
  }

  private static Stream<PodInfo> winnersOf(Reservation reservation) {
    return reservation.request().placements().stream().map(RoomRequest.Placement::pod);
  }

  /** Returns the cluster without these requests, on nodes and in queues. */
  TrialView view() {
    List<PodInfo> winners = requests.stream().flatMap(BorrowedRoom::winnersOf).toList();
    return TrialView.REAL.without(winners).withEnded(winners);
  }

  /** Returns the requests that must go for a job to start. The oldest are the first to be spared. */
  BorrowedRoom neededFor(Predicate<TrialView> starts) {
    BorrowedRoom needed = this;
    for (Reservation spared : requests) {
      var fewer = new BorrowedRoom(needed.requests.stream().filter(other -> !other.equals(spared)).toList());
      needed = starts.test(fewer.view()) ? fewer : needed;
    }
    return needed;
  }

  void giveUpFor(String queue, RoomControl room) {
    requests.forEach(request -> room.revoke(request, "queue " + queue + " needs the room within its quota"));
  }
}
