package io.berth.conformance.histories;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The winners of one request that have not got their room yet, and the events that may excuse that. */
final class Promise {
  /** A reason why a winner may stay without its room. */
  enum Excuse {
    FAULT("a fault"),
    RESTART("a restart in a plan, or before the evictions were complete"),
    CHANGE("a later change"),
    OUTRANKED("a pod that the hold does not exclude"),
    UPSTREAM("upstream's behaviour");

    private final String text;

    Excuse(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  final Room room;
  final Reservation reservation;
  private final List<PodInfo> waiting;
  private final Set<Excuse> excuses = new LinkedHashSet<>();
  private @Nullable Instant endedAt;
  private boolean inherited;

  Promise(Reservation reservation) {
    this.reservation = reservation;
    this.room = new Room(reservation.request());
    this.waiting = new ArrayList<>(room.winners());
  }

  List<PodInfo> waiting() {
    return List.copyOf(waiting);
  }

  /** Returns the waiting winner that the pod is, or that it replaces; one on this node is preferred, and then a stand-in. */
  @Nullable PodInfo winner(PodInfo pod, String node) {
    return waiting.stream()
        .filter(winner -> winner.uid().equals(pod.uid())
            || (room.cause().isPlan() && Workloads.identity(winner.pod()).equals(Workloads.identity(pod.pod()))))
        .min(Comparator.comparing((PodInfo winner) -> !winner.uid().equals(pod.uid()))
            .thenComparing(winner -> !winner.nodeName().equals(node)).thenComparing(winner -> !room.isStandIn(winner)))
        .orElse(null);
  }

  void fulfil(PodInfo winner) {
    waiting.remove(winner);
  }

  /** Takes over a winner, and the excuses so far, from the request that an earlier scheduler made for it. */
  void inherit(Promise earlier, PodInfo winner) {
    earlier.fulfil(winner);
    excuses.addAll(earlier.excuses);
    inherited = true;
  }

  /** Returns whether pods were evicted for this request, or for the request that it resumes. */
  boolean hasVictims() {
    return inherited || !room.victims().isEmpty();
  }

  /** Returns whether the search chose all victims itself, so that its winners need no others. */
  boolean choseAllVictims() {
    return inherited || (hasVictims() && room.victims().stream().noneMatch(PodInfo::terminating));
  }

  boolean isFulfilled() {
    return waiting.isEmpty();
  }

  void excuse(Excuse reason) {
    excuses.add(reason);
  }

  /** Returns the first excuse, or {@code null}. */
  @Nullable Excuse excuse() {
    return excuses.stream().findFirst().orElse(null);
  }

  boolean has(Excuse reason) {
    return excuses.contains(reason);
  }

  /** Returns whether the very devices that were held may be gone or taken. */
  boolean mayHaveLostDevices() {
    return excuses.contains(Excuse.CHANGE) || excuses.contains(Excuse.OUTRANKED);
  }

  /** Notes that the scheduler no longer holds the room. */
  void end(Instant now) {
    endedAt = requireNonNullElse(endedAt, now);
  }

  /** Restarts the time within which the winners must get their room. */
  void endAgain(Instant now) {
    endedAt = now;
  }

  boolean isHeld() {
    return endedAt == null;
  }

  /** Returns whether the winner's room must still be held. After an excuse the scheduler may have given up part of a request. */
  boolean holdsFor(PodInfo winner) {
    return isHeld() && (excuses.isEmpty()
        || reservation.placements().stream().anyMatch(placement -> placement.pod().uid().equals(winner.uid())));
  }

  boolean endedBefore(Instant instant) {
    return endedAt != null && endedAt.isBefore(instant);
  }

  @Override
  public String toString() {
    return room.toString();
  }
}
