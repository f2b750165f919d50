package io.berth.framework.disruption;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** A request for room that has been opened. {@link RoomService} draws its states. For the scheduler's thread. */
public interface Reservation {
  /** The progress of a reservation. */
  enum State {
    /** Some victims have yet to be evicted. */
    EVICTING,
    /** Victims are terminating, or their claims are still allocated. */
    RELEASING,
    /** The room is free, and waits for the winners. */
    FREE,
    /** Every winner is bound, or has been given its resize. */
    BOUND,
    /** The reservation has ended otherwise. */
    ABANDONED;

    /** Returns whether the room is still held. */
    public boolean isOpen() {
      return this != BOUND && this != ABANDONED;
    }

    /** Returns the state in lower case. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the request as it was opened. */
  RoomRequest request();

  /** Returns when it was opened. */
  Instant since();

  /** Returns whether the service gives the room up if it stays unused, as for a reclaim. */
  boolean expires();

  /** Returns the state now. */
  State state();

  /**
   * Returns whether a winner that still finds no node may ask for other room. This holds for a preemption whose room is free: waiting cannot
   * help, because a higher priority may have taken that room. The winners of a reclaim or plan wait until their request ends.
   */
  default boolean isReplaceable() {
    return request().cause().isPreemption() && state() == State.FREE;
  }

  /** Returns why the reservation was abandoned; empty in the other states. */
  String reason();

  /** Returns the room that is still held, for winners that are not bound yet. */
  List<RoomRequest.Placement> placements();

  /** Returns the victims that are still there, such as {@code pod team/web-1}, or else what they have yet to release. */
  List<String> awaited();

  /** Gives the room of a stand-in to its replacement, or back to a stand-in. Nominates no pod. */
  void handOver(PodInfo from, PodInfo to, boolean standIn);

  /** Nominates a winner again, which chooses its devices anew. Not available inside a scheduling cycle. */
  Status nominate(PodInfo winner);

  /** Clears a winner's nomination. Its room stays held against the pods of other requests and of none, but its devices do not. */
  void withdrawNomination(PodInfo winner);

  /** Gives up the room of one winner. The reservation ends with its last placement. */
  void release(PodInfo winner, String reason);

  /** Gives up all room, and evicts no further pod except to complete a group. Has no effect once the reservation has ended. */
  void abandon(String reason);
}
