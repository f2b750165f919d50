package io.berth.services.internal.room;

import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.DecisionLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The check of a request against its {@link EvictionLimits}. */
final class LimitCheck {
  private static final Logger LOG = LoggerFactory.getLogger(LimitCheck.class);
  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int REMEMBERED_REPORTS = 10_000;

  private final RoomTracker room;
  /** One time for each victim of the reclaims and plans that were opened within the window, oldest first. */
  private final Deque<Instant> recent = new ArrayDeque<>();
  private final Map<String, Boolean> reported = BoundedMaps.keepingLast(REMEMBERED_REPORTS);

  LimitCheck(RoomTracker room) {
    this.room = room;
  }

  /** Returns whether a request with so many victims would pass now. It reports nothing. */
  boolean allows(EvictionLimits limits, int victims) {
    Instant now = room.handle().timers().now();
    while (!recent.isEmpty() && !recent.element().plus(WINDOW).isAfter(now)) {
      recent.remove();
    }
    boolean isWithinRate = limits.maxPerMinute() == 0 || recent.size() + victims <= limits.maxPerMinute();
    return victims == 0 || (isWithinRate && !limits.reportOnly());
  }

  /** Returns why the request must not be opened, or {@code null}. */
  RoomService.Opening.@Nullable Refused refusal(RoomRequest request) {
    int victims = request.victims().size();
    int max = request.limits().maxPerMinute();
    if (victims > 0 && request.limits().reportOnly()) {
      return refused(report(request), null);
    }
    if (allows(request.limits(), victims)) {
      return null;
    }
    if (victims > max) {
      return refused(victims + " evictions are needed, and maxEvictionsPerMinute is " + max, null);
    }
    Instant lastToExpire = recent.stream().skip((long) recent.size() + victims - max - 1).findFirst().orElseThrow();
    return refused("maxEvictionsPerMinute (" + max + ") is reached", lastToExpire.plus(WINDOW));
  }

  void opened(Reservation reservation) {
    reservation.request().victims().forEach(victim -> recent.add(reservation.since()));
  }

  private String report(RoomRequest request) {
    String message = "reportOnly is set; not carried out: " + request;
    if (reported.put(message, true) == null) {
      DecisionLog.at(Level.INFO, LOG, room.handle().timers()).log("{}", message);
      PodInfo winner = request.placements().stream().filter(placement -> !placement.standIn()).map(RoomRequest.Placement::pod)
          .findFirst().orElse(request.victims().get(0).pod());
      room.handle().eventRecorder().event(winner, null, EventNote.normal("WouldEvict", "Evicting", message, winner.schedulerName()));
      room.notify(listener -> listener.reported(request));
    }
    return message;
  }

  private static RoomService.Opening.Refused refused(String reason, @Nullable Instant retryAt) {
    return new RoomService.Opening.Refused(Status.unschedulable(reason), retryAt);
  }
}
