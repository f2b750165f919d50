package io.berth.framework.disruption.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.internal.IndexedGroup;
import io.berth.framework.podgroup.internal.PodGroupIndex;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets a gang that loses a member while it waits for victims ask for all its missing members together. Its request could no longer start
 * it, and would keep the new replacement from asking. So the request gives way to {@link KeptPlaces}, until the next one includes them.
 *
 * <p>For example, a gang loses two spot nodes 20 s apart. The second replacement evicts one more borrower at once, and the first keeps the
 * room of its own victim.
 */
public final class FurtherLosses {

  private final RoomTracker room;
  private final PodGroupIndex groups;
  private final Set<IndexedGroup> due = new HashSet<>();

  private FurtherLosses(RoomTracker room, PodGroupIndex groups) {
    this.room = room;
    this.groups = groups;
  }

  /** Applies this rule to the gangs of the handle's scheduler. Call it once, while plugins are created. */
  public static void follow(Handle handle) {
    if (handle.podGroups() instanceof PodGroupIndex groups) {
      groups.onMemberLost(new FurtherLosses(RoomTracker.of(handle), groups)::memberLost);
    }
  }

  private void memberLost(IndexedGroup gang, PodInfo member) {
    if (!room.held().isEmpty() && !room.isVictim(member) && !Evictor.isMarked(member) && due.add(gang)) {
      room.handle().schedulingExecutor().execute(() -> {
        due.remove(gang);
        review(groups.current(gang));
      });
    }
  }

  private void review(IndexedGroup gang) {
    List<PodInfo> pending = gang.pending();
    if (!room.handle().planning().isRunning() || gang.hasQuorumWithout(pending.stream().filter(pod -> room.slotOf(pod) == null).toList())) {
      return;
    }
    pending.stream().flatMap(pod -> Stream.ofNullable(room.slotOf(pod))).map(slot -> slot.reservation).distinct()
        .filter(request -> request.manager != Manager.PLUGIN).toList().forEach(this::keepPlacesOf);
  }

  private void keepPlacesOf(OpenReservation request) {
    List<PodInfo> places = request.usablePlaces();
    List<PodInfo> leaving = room.leavingFor(request);
    room.revoke(request, "the gang has lost a further member, and asks for the room of all together");
    room.keepPlaces(room.profileOf(request.request().placements().get(0).pod().schedulerName()), request, places, leaving);
  }
}
