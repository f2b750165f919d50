package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets a gang that loses a member while it waits for victims ask for all its missing members together. Its request could no longer start
 * it, and would keep the new replacement from asking. So the request gives way to {@link KeptPlaces}, until the next one includes them.
 *
 * <p>For example, a gang loses two spot nodes 20 s apart. The second replacement evicts one more borrower at once, and the first keeps the
 * room of its own victim.
 *
 * <p>The same happens if a higher priority takes one of the places that a gang has won by a preemption. If the gang itself is evicted, its
 * request just ends.
 */
public final class FurtherLosses {
  /** A gang as this rule sees it. */
  public interface Gang {
    List<PodInfo> pending();

    List<PodInfo> placed();

    List<PodInfo> leaving();

    boolean hasQuorumWithout(List<PodInfo> some);

    boolean wasEvicted();
  }

  private final RoomTracker room;
  private final Set<Gang> due = new HashSet<>();
  private final Set<OpenReservation> contested = new HashSet<>();

  private FurtherLosses(RoomTracker room) {
    this.room = room;
  }

  /** Applies this rule to the handle's scheduler. Call it once, while plugins are created, and report each {@link #memberLost}. */
  public static FurtherLosses follow(Handle handle) {
    var losses = new FurtherLosses(RoomTracker.of(handle));
    losses.room.onPodChange(handle, losses::podChanged);
    return losses;
  }

  /** Reviews the gang's requests in a later task. The supplier returns the gang as it is then. */
  public void memberLost(Gang gang, Supplier<Gang> later) {
    if (!room.held().isEmpty() && due.add(gang)) {
      room.handle().schedulingExecutor().execute(() -> {
        due.remove(gang);
        Gang current = later.get();
        requestsThatCannotStart(current).forEach(request -> endAfterLoss(request, current));
      });
    }
  }

  private List<OpenReservation> requestsThatCannotStart(Gang gang) {
    List<PodInfo> pending = gang.pending();
    if (!room.handle().planning().isRunning() || gang.hasQuorumWithout(pending.stream().filter(pod -> room.slotOf(pod) == null).toList())) {
      return List.of();
    }
    return pending.stream().flatMap(pod -> Stream.ofNullable(room.slotOf(pod))).map(slot -> slot.reservation).distinct()
        .filter(request -> request.managedBy != ManagedBy.PLUGIN).toList();
  }

  private void endAfterLoss(OpenReservation request, Gang gang) {
    if (gang.wasEvicted() || (gang.placed().isEmpty() && gang.leaving().stream().anyMatch(room::isVictim))) {
      room.revoke(request, "the gang's running members are evicted");
    } else {
      keepPlacesOf(request, "the gang has lost a further member, and asks for the room of all together");
    }
  }

  private void podChanged(PodInfo pod) {
    for (OpenReservation.Slot slot : room.slotsOn(pod.nodeName())) {
      OpenReservation request = slot.reservation;
      boolean mayBeDisplaced = request.expires() && !request.isExclusive() && request.request().isAllOrNothing();
      if (mayBeDisplaced && pod.priority() > slot.pod().priority() && request.futility.isNewNeighbour(pod) && contested.add(request)) {
        room.handle().schedulingExecutor().execute(() -> {
          contested.remove(request);
          endIfDisplaced(request);
        });
      }
    }
  }

  /** A gang that is partly placed, or waits for a node to return, is left to its {@link WinnerWait}. */
  private void endIfDisplaced(OpenReservation request) {
    boolean waitsWhole = request.usablePlaces().size() == request.request().placements().size();
    if (waitsWhole && room.handle().planning().isRunning() && request.wait.wouldStartAfterRelease().isRejected()) {
      keepPlacesOf(request, "a higher priority has taken the place of a member");
    }
  }

  private void keepPlacesOf(OpenReservation request, String why) {
    List<PodInfo> places = request.usablePlaces();
    List<PodInfo> leaving = room.leavingFor(request);
    room.revoke(request, why);
    room.keepPlaces(room.profileOf(request.request().placements().get(0).pod().schedulerName()), request, places, leaving);
  }
}
