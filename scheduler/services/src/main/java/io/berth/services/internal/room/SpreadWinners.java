package io.berth.services.internal.room;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.Selector;
import io.berth.services.internal.ports.ProfileRule;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The earlier winners that a job's spread constraints count. They have no node yet, so no plugin sees them outside of their own nodes.
 *
 * <p>For example, nine replicas must be spread over three zones, and zone a has the cheapest victims. Each replica would evict there, and
 * only one could start. With the earlier winners in place, the second replica goes to zone b, and the fourth to zone a again. It starts
 * after the first three, so it also waits for their victims.
 *
 * @param placed the winners with their nodes, in the order of their requests
 * @param victims the pods that leave their nodes, or have left them
 */
public record SpreadWinners(List<PodInfo> placed, List<PodInfo> victims) {
  private static final SpreadWinners NONE = new SpreadWinners(List.of(), List.of());

  /** Returns those of a job, which may have a request of its own already. */
  public static SpreadWinners before(Handle handle, List<PodInfo> job) {
    PodInfo first = job.get(0);
    List<Selector> selectors =
        job.stream().flatMap(SpreadWinners::hardConstraints).map(SpreadConstraint::mergedSelector).distinct().toList();
    RoomTracker room = RoomTracker.of(handle);
    if (selectors.isEmpty() || first.resizeDeferred() || !room.rules().has(ProfileRule.SPREADS_IN_ORDER_OF_WINNERS, first)) {
      return NONE;
    }
    OpenReservation.Slot own = room.slotOf(first);
    Set<String> members = job.stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<OpenReservation.Slot> earlier = room.held().winners()
        .filter(slot -> own == null || slot.reservation.number < own.reservation.number)
        .filter(slot -> !members.contains(slot.pod().uid()) && !slot.isResize() && !slot.placement.standIn() && !room.isPlaced(slot.pod()))
        .filter(slot -> isCounted(slot.current, first.namespace(), selectors) && room.isHeldAgainst(slot.current, first))
        .sorted(Comparator.comparingLong(slot -> slot.reservation.number)).toList();
    Set<String> seen = new HashSet<>();
    return new SpreadWinners(earlier.stream().map(slot -> slot.current.withNodeName(slot.placement.node())).toList(),
        earlier.stream().flatMap(slot -> slot.reservation.leavingFrom(slot).stream()).filter(pod -> seen.add(pod.uid())).toList());
  }

  /**
   * Takes a nominated pod out of a winner's spread counts again if it has asked later. Each replica has counted only those before it. Three
   * of them on one node would otherwise each see the other two, and none could start.
   */
  public static void uncountIfLater(HeldRoom held, CycleState state, PodInfo winner, PodInfo nominated, NodeInfo node) {
    OpenReservation.Slot own = winner.topologySpreadConstraints().isEmpty() ? null : held.slotOf(winner.uid());
    OpenReservation.Slot other = own == null ? null : held.slotOf(nominated.uid());
    if (own != null && other != null && other.reservation.number > own.reservation.number && nominated.priority() <= winner.priority()
        && hardConstraints(winner).findAny().isPresent() && held.room.rules().has(ProfileRule.SPREADS_IN_ORDER_OF_WINNERS, winner)) {
      held.room.parts().rejectionKinds().spreadPluginOf(winner).map(PreFilterPlugin::preFilterExtensions)
          .ifPresent(spread -> spread.removePod(state, winner, nominated, node));
    }
  }

  /** Returns the pod's spread constraints that rule out nodes. */
  public static Stream<SpreadConstraint> hardConstraints(PodInfo pod) {
    return pod.topologySpreadConstraints().stream().filter(rule -> rule.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE));
  }

  private static boolean isCounted(PodInfo winner, String namespace, List<Selector> selectors) {
    return winner.namespace().equals(namespace) && selectors.stream().anyMatch(selector -> selector.matches(winner.labels()));
  }

  public boolean isEmpty() {
    return placed.isEmpty();
  }

  /** Returns the view with these winners in the place of their victims. */
  public TrialView startedIn(TrialView view) {
    return view.without(victims).withStarted(placed);
  }
}
