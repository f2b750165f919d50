package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The places that a gang keeps after it has lost one of the nodes for which it has evicted, or a {@linkplain FurtherLosses
 * further member}. A node on which its victim hangs is lost too. The places stay held until the gang's next search has answered, so that
 * the search finds them free.
 *
 * <p>For example, a gang has emptied 16 nodes, and one of them fails. Without this hold, the victims would start again on the other 15 in
 * the same second, and would then be protected. With it, the gang evicts on one more node.
 */
final class KeptPlaces {
  /** The hold also outlasts a refusal that ends within this time, such as the minimum run time of a new borrower. */
  private static final Duration LONGEST = Duration.ofMinutes(3);

  /** A gang that awaits a replacement keeps its places while its victims stop, if they do so within this time. */
  private static final Duration LONGEST_FOR_REPLACEMENT = Duration.ofMinutes(15);

  /** A plan counts a grace period from the eviction, and so times out a little before the watch shows that its victim hangs. */
  private static final Duration LAG_OF_WATCH = Duration.ofSeconds(5);

  private final RoomTracker room;
  private final Handle handle;
  private final OpenReservation lost;
  private final List<PodInfo> members;
  private final Set<String> uids;
  private final @Nullable PodGroupState gang;
  private final Instant expiry;
  private final Alarm alarm;
  private final JobRoom hold;
  private boolean hasSearched;

  /** Holds the places that are free for the gangs of an abandoned request, if one of its victims hangs. A gang that backs off gets none. */
  static void keepIfVictimHangs(RoomTracker room, Handle handle, OpenReservation lost) {
    Instant by = handle.timers().now().plus(lost.managedBy == ManagedBy.PLUGIN ? LAG_OF_WATCH : Duration.ZERO);
    Predicate<PodInfo> hangs = pod -> Stream.ofNullable(LivePods.latest(handle, pod)).anyMatch(seen -> !room.hangsAt(seen).isAfter(by));
    boolean hasHangingVictim = lost.leaving().stream().filter(lost::evicts).anyMatch(hangs);
    if (!hasHangingVictim || handle.planning().isClosed() || !EnginePlanning.canBeginTrial(handle)) {
      return;
    }
    List<PodInfo> gone = lost.leaving().stream().filter(pod -> LivePods.isGoing(handle, pod) && !hangs.test(pod)).toList();
    Map<PodGroupState, List<PodInfo>> placesByGang = new LinkedHashMap<>();
    for (RoomRequest.Placement placement : lost.request().placements()) {
      PodGroupState gang = placement.standIn() ? null : handle.podGroups().of(placement.pod());
      if (gang != null && !gang.hasMinimum()) {
        placesByGang.computeIfAbsent(gang, _ -> new ArrayList<>()).add(placement.pod().withNodeName(placement.node()));
      }
    }
    for (List<PodInfo> places : placesByGang.values()) {
      if (places.stream().noneMatch(pod -> LivePods.isGoing(handle, pod) || room.isPlaced(pod) || room.isStopped(pod))) {
        room.keepPlaces(handle, lost, places, gone);
      }
    }
  }

  /** Holds the places that the members of an abandoned request still fit, unless its end has done so for a hanging victim. */
  static void keep(RoomTracker room, Handle handle, OpenReservation lost, List<PodInfo> places, List<PodInfo> leaving) {
    if (room.keptPlaces.stream().anyMatch(other -> other.lost.equals(lost) && places.stream().anyMatch(other::isFor))) {
      return;
    }
    TrialView view = TrialView.PREEMPTING.assuming(Assumption.NO_BOUNDS, Assumption.NO_PAUSES, Assumption.ONLY_A_CHECK).without(leaving);
    KeptPlaces kept = view.<Optional<KeptPlaces>>trial(handle, trial -> {
      List<PodInfo> fitting = places.stream().filter(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess()).toList();
      return fitting.isEmpty() ? Optional.empty() : Optional.of(new KeptPlaces(room, handle, lost, fitting, leaving));
    }).orElse(null);
    if (kept != null) {
      kept.begin();
    }
  }

  private KeptPlaces(RoomTracker room, Handle handle, OpenReservation lost, List<PodInfo> places, List<PodInfo> leaving) {
    this.room = room;
    this.handle = handle;
    this.lost = lost;
    gang = handle.podGroups().of(places.get(0));
    members = lost.request().placements().stream().map(RoomRequest.Placement::pod)
        .filter(pod -> lost.managedBy != ManagedBy.PLUGIN || Objects.equals(gang, handle.podGroups().of(pod))).toList();
    uids = members.stream().map(PodInfo::uid).collect(Collectors.toSet());
    alarm = new Alarm(handle, this::review);
    // A victim that was taken back before its binding still exists, but has left its node and will not end.
    List<PodInfo> present = leaving.stream().filter(pod -> LivePods.latest(handle, pod) != null && room.isPlaced(pod)).toList();
    Instant now = handle.timers().now();
    Stream<Instant> endsOfVictims = lacksMembers() ? present.stream().map(pod -> LeavingPods.dueAt(pod, now)) : Stream.empty();
    expiry = endsOfVictims.filter(now.plus(LONGEST_FOR_REPLACEMENT)::isAfter).reduce(now.plus(LONGEST),
        BinaryOperator.maxBy(Comparator.naturalOrder()));
    var view = new JobHold(gang == null ? "pod " + members.get(0).key() : "gang " + gang.root().name(),
        places.stream().map(pod -> new RoomRequest.Placement(pod.withNodeName(""), pod.nodeName(), false)).toList(), present, null);
    int openAbove = lost.isExclusive() ? Integer.MAX_VALUE : Math.max(lost.heldUpTo, places.get(0).priority());
    Predicate<PodInfo> outranks = pod -> pod.priority() > openAbove && !lost.isClosedToQueueOf(pod);
    hold = new JobRoom(JobRoom.Reason.KEPT_PLACES, lost.request().plugin(), view, present, room.held().devicesOf(places),
        new JobRoom.InQueues(present, Resources.EMPTY),
        pod -> isFor(pod) || outranks.test(pod) ? JobRoom.Access.OPEN : JobRoom.Access.CLOSED);
  }

  boolean isFor(PodInfo pod) {
    return uids.contains(pod.uid()) || (gang != null && gang.equals(handle.podGroups().of(pod)));
  }

  /** Returns whether the gang cannot search yet, because a replacement has not been created. */
  private boolean lacksMembers() {
    return gang != null && !gang.hasMinimum() && gang.missingCore().isEmpty();
  }

  private void begin() {
    room.keptPlaces.add(this);
    room.held().put(null, hold);
    alarm.ringBy(expiry);
    members.forEach(room.queueRules()::startOver);
    handle.activator().activate(members);
  }

  /** Reports a change of a member, of its room, or of its answers. */
  void memberChanged(boolean isAnswer) {
    hasSearched |= isAnswer;
    alarm.ringBy(handle.timers().now());
  }

  private void review() {
    String reason = whyOver();
    if (reason == null) {
      alarm.ringBy(expiry);
    } else {
      room.keptPlaces.remove(this);
      room.held().end(hold, reason);
    }
  }

  private @Nullable String whyOver() {
    if (members.stream().anyMatch(pod -> room.isPlaced(pod) || room.slotOf(pod) != null)) {
      return "the gang has found room again";
    }
    if (members.stream().anyMatch(pod -> LivePods.isGoing(handle, pod))) {
      return "a member was deleted";
    }
    hasSearched &= !lacksMembers();
    Stream<PodInfo> asking = Stream.concat(members.stream(), gang == null ? Stream.empty() : gang.missingCore().stream());
    boolean isRefused = hasSearched && !awaitsNextPlan() && asking.noneMatch(this::mayYetWin);
    return isRefused || !handle.timers().now().isBefore(expiry) ? "the gang has found no further node" : null;
  }

  private boolean mayYetWin(PodInfo member) {
    Refusals refusals = room.parts().refusals();
    return refusals.awaitsAnswer(member) || room.queueRules().haveYetToRefuse(member)
        || refusals.lastAnswers(member, Remedy.RECLAIM, Remedy.PREEMPTION, Remedy.PREEMPTION_CHECK).stream()
            .anyMatch(refusal -> refusal.until() != null && refusal.until().isBefore(expiry));
  }

  /** After the time-out of the gang's plan, the next run begins only after a pause. */
  private boolean awaitsNextPlan() {
    return lost.managedBy == ManagedBy.PLUGIN
        && members.stream().flatMap(pod -> room.parts().refusals().lastAnswers(pod, Remedy.PLAN).stream())
            .allMatch(answer -> answer.subject().equals(Refusals.POSTPONED));
  }
}
