package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.QueuePod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reclaims in progress. Each holds room on a node and in the queues until its pod is bound, against pods of any priority. */
final class Reservations {
  /** Published with the node's name when a reservation ends. */
  static final EventResource<String> EVENTS = EventResource.published("FairShareReservation", String.class);

  /** How long a pod may take to begin terminating or overrun its grace period, and how long released room waits for its pod. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int EVICTION_ATTEMPTS = 5;

  private final SchedulerQueues queues;
  private final PlannedUsage planned;
  private final Ticker ticker;
  private final FairShareMetrics metrics;
  private final Set<FairShareObserver> observers;
  private final Map<String, Reservation> byUid = new LinkedHashMap<>();
  private final Map<String, List<Reclaim>> onNode = new HashMap<>();
  /** The victims, by UID, for which every attempt of a reclaim has failed. */
  private final Map<String, PodInfo> failedVictims = new HashMap<>();
  /** The evicted victims, by UID, that the watch has yet to show as terminating. */
  private final Map<String, Unconfirmed> unconfirmed = new LinkedHashMap<>();

  private record Unconfirmed(Reservation reservation, PodInfo pod, Instant deadline) {}

  private static final class Reservation {
    final Reclaim reclaim;
    final Handle handle;
    final Set<Reclaim.Victim> notEvicted;
    @Nullable Instant deadline;

    Reservation(Reclaim reclaim, Handle handle) {
      this.reclaim = reclaim;
      this.handle = handle;
      this.notEvicted = new LinkedHashSet<>(reclaim.victims());
    }
  }

  Reservations(SchedulerQueues queues, Ticker ticker, FairShareMetrics metrics, Set<FairShareObserver> observers) {
    this.observers = observers;
    this.queues = queues;
    this.planned = queues.planned();
    this.ticker = ticker;
    this.metrics = metrics;
  }

  @Nullable Reclaim of(PodInfo pod) {
    Reservation reservation = byUid.get(pod.uid());
    return reservation == null ? null : reservation.reclaim;
  }

  boolean isEmpty() {
    return byUid.isEmpty();
  }

  /**
   * Returns the unplaced reclaims that the pod must not spoil. If it reclaims too, these are only the earlier ones on its node, so that the
   * members of a spread workload can reclaim together.
   */
  List<Reclaim> aheadOf(PodInfo pod) {
    Reservation own = byUid.get(pod.uid());
    return byUid.values().stream().takeWhile(other -> other != own).filter(this::isNeeded).map(other -> other.reclaim)
        .filter(other -> own == null || other.node().equals(own.reclaim.node())).toList();
  }

  /** Returns the pending pods, by node, whose room must be kept from this pod although no nomination does that. */
  Map<String, List<PodInfo>> beyondNominations(PodInfo pod) {
    Map<String, List<PodInfo>> byNode = new HashMap<>();
    byUid.forEach((uid, reservation) -> {
      Reclaim reclaim = reservation.reclaim;
      QueuePod counted = queues.counted(reclaim.pod());
      boolean nominated = reclaim.node().equals(reservation.handle.nominator().nominatedNode(uid));
      if (counted != null && !counted.placed() && !uid.equals(pod.uid()) && (!nominated || reclaim.pod().priority() < pod.priority())) {
        byNode.computeIfAbsent(reclaim.node(), node -> new ArrayList<>()).add(queues.info(counted));
      }
    });
    return byNode;
  }

  boolean failedToEvict(PodInfo pod) {
    return failedVictims.containsKey(pod.uid());
  }

  Stream<PodInfo> pendingOn(String node) {
    return onNode.getOrDefault(node, List.of()).stream().flatMap(reclaim -> Stream.ofNullable(queues.counted(reclaim.pod())))
        .filter(pod -> !pod.placed()).map(queues::info);
  }

  /** Counts a reclaim in memory only. */
  void assume(Reclaim reclaim, Handle handle) {
    byUid.put(reclaim.pod().uid(), new Reservation(reclaim, handle));
    onNode.computeIfAbsent(reclaim.node(), node -> new ArrayList<>()).add(reclaim);
    planned.setReservedNode(reclaim.pod(), reclaim.node());
    reclaim.victims().forEach(victim -> planned.setVictim(victim.pod(), true));
  }

  /** Undoes {@link #assume}. */
  void forget(Reclaim reclaim) {
    release(reclaim);
    reclaim.victims().forEach(victim -> planned.setVictim(victim.pod(), false));
  }

  private void release(Reclaim reclaim) {
    byUid.remove(reclaim.pod().uid());
    onNode.computeIfPresent(reclaim.node(), (node, reclaims) -> reclaims.remove(reclaim) && reclaims.isEmpty() ? null : reclaims);
    planned.setReservedNode(reclaim.pod(), null);
  }

  /** Reserves the room and starts the evictions in a task of their own, unless the pod cannot be nominated. */
  Status open(Reclaim reclaim, Handle handle) {
    Status status = handle.planning().nominate(reclaim.pod(), reclaim.node(), pods(reclaim.victims()));
    if (status.isSuccess()) {
      assume(reclaim, handle);
      Reservation reservation = requireNonNull(byUid.get(reclaim.pod().uid()));
      handle.queueOrder().keysChanged(List.of(reclaim.pod().uid()));
      EventNote note = EventNote.normal("Reclaiming", "Preempting", reclaim.toString(), handle.profileName());
      handle.eventRecorder().event(reclaim.pod(), null, note);
      handle.schedulingExecutor().execute(() -> reclaim.victims().forEach(victim -> evict(reservation, victim, 1)));
      ticker.request();
    }
    return status;
  }

  private static List<PodInfo> pods(Collection<Reclaim.Victim> victims) {
    return victims.stream().map(Reclaim.Victim::pod).toList();
  }

  /** The eviction of a whole PodGroup is completed even if the room is no longer needed. */
  private void evict(Reservation reservation, Reclaim.Victim victim, int attempt) {
    Handle handle = reservation.handle;
    Reclaim reclaim = reservation.reclaim;
    boolean begunGroup = victim.wholeGroup() && reservation.notEvicted.size() < reclaim.victims().size();
    if (handle.planning().isClosed() || !(isNeeded(reservation) || begunGroup)) {
      planned.setVictim(victim.pod(), false);
      ticker.request();
      return;
    }
    String message = "Reclaimed for pod " + reclaim.pod().uid() + " of queue " + reclaim.queue() + " on node " + victim.pod().nodeName()
        + " because " + victim.reason();
    new PreemptionExecutor(handle, FairShare.NAME).evict(victim.pod(), reclaim.pod(), message).thenAccept(retryAfter -> {
      if (retryAfter.isEmpty()) {
        evicted(reservation, victim);
      } else if (attempt == EVICTION_ATTEMPTS) {
        evictionFailed(reservation, victim.pod());
      } else {
        Duration pause = Collections.max(List.of(retryAfter.get(), Duration.ofSeconds(1L << (attempt - 1))));
        handle.timers().schedule(pause, () -> handle.schedulingExecutor().execute(() -> evict(reservation, victim, attempt + 1)));
      }
    });
  }

  private boolean isNeeded(Reservation reservation) {
    QueuePod counted = queues.counted(reservation.reclaim.pod());
    return counted != null && !counted.placed() && byUid.get(counted.uid()) == reservation;
  }

  /** A bound victim counts as leaving until the watch shows that. One that was only reserved is back in the queue. */
  private void evicted(Reservation reservation, Reclaim.Victim victim) {
    reservation.notEvicted.remove(victim);
    metrics.evicted(victim);
    PodInfo stored = reservation.handle.pod(victim.pod().key());
    if (stored == null || stored.nodeName().isEmpty()) {
      planned.setVictim(victim.pod(), false);
    } else {
      unconfirmed.put(victim.pod().uid(), new Unconfirmed(reservation, victim.pod(), reservation.handle.timers().now().plus(PATIENCE)));
    }
    ticker.request();
  }

  void bound(PodInfo pod, String node) {
    Reservation reservation = byUid.get(pod.uid());
    if (reservation != null) {
      close(reservation, node);
    }
  }

  /** Stops waiting for pods whose termination does not start or end, and closes the reservations that have become useless. */
  void review(Instant now) {
    failedVictims.values().removeIf(pod -> queues.counted(pod) == null);
    unconfirmed.values().removeIf(victim -> !planned.isVictim(victim.pod.uid(), victim.pod.nodeName()));
    unconfirmed.values().stream().filter(victim -> hasPassed(victim.deadline, now)).toList().forEach(this::giveUp);
    for (PodInfo pod : planned.leaving()) {
      RunningJobs.parseTime(pod.pod().getMetadata().getDeletionTimestamp())
          .filter(end -> hasPassed(end.plus(PATIENCE), now)).ifPresent(end -> planned.setInactive(pod, false));
    }
    Set<String> emptying = planned.leaving().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    for (Reservation reservation : List.copyOf(byUid.values())) {
      QueuePod counted = queues.counted(reservation.reclaim.pod());
      PodInfo stored = reservation.handle.pod(reservation.reclaim.pod().key());
      if (counted == null || stored == null || stored.terminating()) {
        close(reservation, "");
      } else if (!stored.nodeName().isEmpty()) {
        close(reservation, stored.nodeName());
      } else if (!counted.placed() && (hasExpired(reservation, emptying, now) || isHopeless(stored, reservation.reclaim.node()))) {
        close(reservation, "");
      }
    }
  }

  private void giveUp(Unconfirmed victim) {
    Reclaim reclaim = victim.reservation.reclaim;
    unconfirmed.remove(victim.pod.uid());
    victim.reservation.handle.runner().runNominationExtensionsVictimsSpared(reclaim.pod(), reclaim.node(), List.of(victim.pod));
    evictionFailed(victim.reservation, victim.pod);
  }

  private void evictionFailed(Reservation reservation, PodInfo victim) {
    failedVictims.put(victim.uid(), victim);
    planned.setVictim(victim, false);
    close(reservation, "");
  }

  private boolean hasExpired(Reservation reservation, Set<String> emptyingNodes, Instant now) {
    if (reservation.deadline == null) {
      if (emptyingNodes.contains(reservation.reclaim.node()) || pods(reservation.reclaim.victims()).stream().anyMatch(planned::isLeaving)) {
        return false;
      }
      reservation.deadline = now.plus(PATIENCE);
    }
    return hasPassed(reservation.deadline, now);
  }

  private boolean hasPassed(Instant time, Instant now) {
    if (time.isAfter(now)) {
      ticker.requestAt(time);
    }
    return !time.isAfter(now);
  }

  private boolean isHopeless(PodInfo pod, String node) {
    return queues.nodeTrial(trial -> trial.fits(pod, node)).code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
  }

  private void close(Reservation reservation, String boundTo) {
    Reclaim reclaim = reservation.reclaim;
    ticker.request();
    if (byUid.get(reclaim.pod().uid()) != reservation) {
      return;
    }
    release(reclaim);
    metrics.finished(reclaim, !boundTo.isEmpty());
    observers.forEach(observer -> observer.finished(reclaim, !boundTo.isEmpty()));
    if (!boundTo.equals(reclaim.node()) || !reservation.notEvicted.isEmpty()) {
      reservation.handle.planning().withdraw(reclaim.pod(), reclaim.node(), pods(reservation.notEvicted));
      queues.held().queuesEdited();
    }
    reservation.handle.publisher().publish(ClusterEvent.of(EVENTS, ActionType.DELETE), reclaim.node(), null);
  }
}
