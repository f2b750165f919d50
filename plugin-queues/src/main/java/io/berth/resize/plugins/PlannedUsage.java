package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueUsage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The usage of queues once the open requests for room are complete: with their winners, and without terminating pods and victims.
 * Pods behind scheduling gates request nothing. Only the winners are followed unless {@link FairShare} is enabled.
 */
final class PlannedUsage {
  private final QueueAccounting accounting;
  private final QueueHolds holds;
  // By UID.
  private final Map<String, PodInfo> inactive = new LinkedHashMap<>();
  private final Map<String, PodInfo> victims = new LinkedHashMap<>();
  private final Map<String, String> reservedNodes = new HashMap<>();

  // By key, oldest first.
  private final Map<String, QueuePod> winners = new LinkedHashMap<>();
  private final Set<String> standIns = new HashSet<>();

  private final Map<String, Correction> byPodKey = new HashMap<>();
  private final Map<String, QueueUsage> corrections = new HashMap<>();
  private final Map<String, QueueUsage> reservations = new HashMap<>();
  private Consumer<String> queueListener = queue -> {};

  private record Correction(List<QueueInfo> path, QueueUsage amount, boolean isReservation, boolean reservesClaims) {}

  PlannedUsage(QueueAccounting accounting, QueueHolds holds) {
    this.holds = holds;
    this.accounting = accounting;
  }

  void onChange(Consumer<String> listener) {
    queueListener = listener;
  }

  QueueUsage of(String queue) {
    QueueUsage correction = corrections.get(queue);
    QueueUsage usage = accounting.tree().usage(queue);
    return correction == null ? usage : usage.plus(correction);
  }

  /** Returns the usage with the room that is kept for waiting jobs. Other queues see that room as used, since they cannot have it. */
  QueueUsage withKeptRoom(String queue) {
    return of(queue).plus(holds.keptIn(queue));
  }

  /** Returns the usage of queues as a job of this queue sees it when it reclaims: with the room that is kept in the other branches. */
  Function<String, QueueUsage> seenFrom(QueueShare own) {
    Set<String> path = own.path().stream().map(QueueShare::name).collect(Collectors.toSet());
    return queue -> path.contains(queue) ? of(queue) : withKeptRoom(queue);
  }

  /** Returns a check of the actual usage plus reservations; for a winner, plus earlier ones. Victims count until they are gone. */
  CapacityCheck newCapacityCheck() {
    return new CapacityCheck(accounting,
        (pod, queue) -> reservedBefore(pod, queue).minus(sharedWithEarlierWinners(pod, "")).plus(holds.keptFrom(pod, queue)));
  }

  private QueueUsage reservedBefore(QueuePod pod, String queue) {
    return !isReserved(pod) ? reserved(queue) : earlierWinners(pod).map(winner -> requireNonNull(byPodKey.get(winner.key())))
        .filter(other -> other.path.stream().anyMatch(level -> level.name().equals(queue)))
        .map(Correction::amount).reduce(QueueUsage.ZERO, QueueUsage::plus);
  }

  /** Returns the winners that are not placed yet, up to the pod if it is one. */
  private Stream<QueuePod> earlierWinners(QueuePod pod) {
    return winners.keySet().stream().takeWhile(key -> !key.equals(pod.key()))
        .filter(key -> byPodKey.containsKey(key) && byPodKey.get(key).isReservation).flatMap(key -> Stream.ofNullable(counted(key)));
  }

  /** A claim that several winners of a queue share is reserved once, for the first of them. */
  private QueueUsage sharedWithEarlierWinners(QueuePod pod, String node) {
    if (!pod.hasClaims() || winners.isEmpty()) {
      return QueueUsage.ZERO;
    }
    List<QueuePod> earlier = earlierWinners(pod).toList();
    List<QueuePod> guaranteed = earlier.stream().filter(other -> !accounting.membership(other).preemptible()).toList();
    return new QueueUsage(accounting.sharedDemand(pod, node, earlier),
        accounting.membership(pod).preemptible() ? QueueAmounts.ZERO : accounting.sharedDemand(pod, node, guaranteed), QueueAmounts.ZERO);
  }

  /** Returns the room that a queue holds for winners that are not placed yet. */
  QueueUsage reserved(String queue) {
    return reservations.getOrDefault(queue, QueueUsage.ZERO);
  }

  /** Returns whether a placed pod, with or without a queue, is expected to leave its node. */
  boolean isLeaving(PodInfo pod) {
    return inactive.containsKey(pod.uid()) || isVictim(pod.uid(), pod.nodeName());
  }

  /** A victim that was not bound yet keeps its UID, and may be placed on another node. */
  boolean isVictim(String uid, String node) {
    PodInfo victim = victims.get(uid);
    return victim != null && victim.nodeName().equals(node);
  }

  boolean isReserved(QueuePod pod) {
    return reservedNodes.containsKey(pod.uid());
  }

  List<PodInfo> leaving() {
    return Stream.concat(inactive.values().stream(), victims.values().stream()).filter(pod -> !pod.nodeName().isEmpty()).toList();
  }

  /** Records whether a pod is terminating or gated. */
  void setInactive(PodInfo pod, boolean value) {
    set(inactive, pod, value ? pod : null);
  }

  void setVictim(PodInfo pod, boolean value) {
    set(victims, pod, value ? pod : null);
  }

  /** Holds room in the pod's queues. A stand-in is not in the accounting. */
  void reserve(PodInfo pod, String node, boolean standIn) {
    winners.put(pod.key(), QueuePod.of(pod));
    if (standIn) {
      standIns.add(pod.key());
    }
    set(reservedNodes, pod, node);
  }

  void release(PodInfo pod) {
    winners.computeIfPresent(pod.key(), (key, winner) -> winner.uid().equals(pod.uid()) ? null : winner);
    standIns.remove(pod.key());
    set(reservedNodes, pod, null);
  }

  private <T> void set(Map<String, T> marks, PodInfo pod, @Nullable T value) {
    T old = value == null ? marks.remove(pod.uid()) : marks.put(pod.uid(), value);
    if (!Objects.equals(old, value)) {
      podChanged(pod.key());
    }
  }

  void queuesEdited() {
    List.copyOf(byPodKey.keySet()).forEach(this::podChanged);
  }

  void podChanged(String key) {
    QueuePod pod = inactive.isEmpty() && victims.isEmpty() && reservedNodes.isEmpty() ? null : counted(key);
    Correction after = pod == null ? null : correction(pod);
    Correction before = after == null ? byPodKey.remove(key) : byPodKey.put(key, after);
    if (before != null) {
      rollUp(before, QueueUsage.ZERO.minus(before.amount));
    }
    if (after != null) {
      rollUp(after, after.amount);
    }
    if (before != null && before.reservesClaims && (after == null || !after.reservesClaims || !after.path.equals(before.path))) {
      List.copyOf(winners.values()).stream().filter(winner -> winner.hasClaims()).forEach(winner -> podChanged(winner.key()));
    }
  }

  private @Nullable QueuePod counted(String key) {
    return standIns.contains(key) ? winners.get(key) : accounting.pod(key);
  }

  private @Nullable Correction correction(QueuePod pod) {
    boolean withdrawn = inactive.containsKey(pod.uid());
    String reservedNode = pod.placed() || withdrawn ? null : reservedNodes.get(pod.uid());
    if (reservedNode == null && !withdrawn && !isVictim(pod.uid(), pod.node())) {
      return null;
    }
    Membership member = accounting.membership(pod);
    QueueAmounts demand = accounting.demand(pod, requireNonNullElse(reservedNode, pod.node()));
    QueueAmounts room = pod.placed() || reservedNode != null ? demand : QueueAmounts.ZERO;
    var amount = new QueueUsage(room, member.preemptible() ? QueueAmounts.ZERO : room, withdrawn ? demand : QueueAmounts.ZERO);
    List<QueueInfo> path = accounting.tree().path(member.queue());
    return reservedNode == null
        ? new Correction(path, QueueUsage.ZERO.minus(amount), false, false)
        : new Correction(path, amount.minus(sharedWithEarlierWinners(pod, reservedNode)), true, pod.hasClaims());
  }

  private void rollUp(Correction correction, QueueUsage difference) {
    for (QueueInfo queue : correction.path) {
      add(corrections, queue.name(), difference);
      if (correction.isReservation) {
        add(reservations, queue.name(), difference);
      }
      queueListener.accept(queue.name());
    }
  }

  private static void add(Map<String, QueueUsage> sums, String queue, QueueUsage difference) {
    sums.merge(queue, difference, QueueUsage::plus);
    sums.remove(queue, QueueUsage.ZERO);
  }
}
