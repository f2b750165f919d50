package io.berth.framework.podgroup.internal;

import io.berth.framework.Handle;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.List;

/** The listener of a gang's request for room. It gives up the room of all members with that of one, and has them search again. */
public record AllOrNothing(Handle handle) implements RoomListener {
  private static final Duration RETRY = Duration.ofSeconds(5);

  @Override
  public void released(Reservation reservation, RoomRequest.Placement placement, boolean bound) {
    if (!bound) {
      handle.schedulingExecutor().execute(() -> reservation.abandon("pod " + placement.pod().key() + " has lost its room"));
    }
  }

  @Override
  public void ended(Reservation reservation) {
    if (reservation.state() == Reservation.State.ABANDONED) {
      retryLater(reservation.request().placements().stream().map(RoomRequest.Placement::pod).toList());
    }
  }

  /** Activates the members after a pause. */
  public void retryLater(List<PodInfo> members) {
    handle.timers().schedule(RETRY, () -> handle.schedulingExecutor().execute(() -> handle.activator().activate(members)));
  }
}
