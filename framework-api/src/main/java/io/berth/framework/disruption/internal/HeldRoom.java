package io.berth.framework.disruption.internal;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The room that Filter must keep beyond what nominations hold. A reclaim or plan holds its nodes against all priorities, and also the
 * topology domains in which another pod could keep a winner off its node, by a hard spread constraint or a required anti-affinity.
 */
public final class HeldRoom {
  private final RoomTracker room;
  /** The slots of reclaims and plans, oldest first. */
  private final Set<OpenReservation.Slot> exclusive = new LinkedHashSet<>();
  private final Set<OpenReservation.Slot> withRules = new LinkedHashSet<>();
  /** The slots of preemptors whose victims have higher priorities than they. */
  private final Set<OpenReservation.Slot> raised = new HashSet<>();

  /** The room of one winner, which keeps some pod off a node. */
  public static final class Hold {
    private final OpenReservation.Slot slot;

    private Hold(OpenReservation.Slot slot) {
      this.slot = slot;
    }

    /** Returns the winner as it is now, or its stand-in. */
    public PodInfo winner() {
      return slot.current;
    }

    /** Returns the request. */
    public RoomRequest request() {
      return slot.reservation.request();
    }

    /** Has the pod retried when the room is released. */
    public void retryLater(PodInfo pod) {
      slot.reservation.exclude(pod);
    }
  }

  HeldRoom(RoomTracker room) {
    this.room = room;
  }

  void add(OpenReservation.Slot slot) {
    if (slot.reservation.isExclusive() && !slot.isResize()) {
      exclusive.add(slot);
      if (slot.pod().hasRequiredAntiAffinity() || !slot.pod().topologySpreadConstraints().isEmpty()) {
        withRules.add(slot);
      }
    } else if (slot.reservation.heldUpTo > slot.pod().priority()) {
      raised.add(slot);
    }
  }

  void remove(OpenReservation.Slot slot) {
    exclusive.remove(slot);
    withRules.remove(slot);
    raised.remove(slot);
  }

  /** Returns whether nominations hold all that is held. */
  public boolean isEmpty() {
    return exclusive.isEmpty() && raised.isEmpty();
  }

  /** A search for a reclaim or plan, and its winner later, also leave the room of earlier preemptors of any priority alone. */
  boolean excludes(OpenReservation.Slot slot, PodInfo pod, boolean searching) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (pod.isSystemCritical() || slot.isResize() || slot.pod().uid().equals(pod.uid())) {
      return false;
    }
    if (own != null && (own.reservation.equals(slot.reservation) || (!searching && cameFirst(own, slot)))) {
      return false;
    }
    return slot.reservation.isExclusive() || searching
        || (own != null && own.reservation.isExclusive() && slot.reservation.number < own.reservation.number)
        || (raised.contains(slot) && pod.priority() <= slot.reservation.heldUpTo);
  }

  /** A later request has left a preemptor's room alone. If the preemptor waited for that request's victims, it would preempt again. */
  private static boolean cameFirst(OpenReservation.Slot preemptor, OpenReservation.Slot other) {
    return !preemptor.reservation.isExclusive() && preemptor.reservation.number < other.reservation.number
        && preemptor.placement.node().equals(other.placement.node());
  }

  /**
   * Returns the holds on a node that apply to the pod, for winners that have no node yet and are no victims themselves.
   *
   * @param searching whether the pod is in a trial
   */
  public List<Hold> on(String node, PodInfo pod, boolean searching) {
    List<OpenReservation.Slot> slots = room.slotsOn(node);
    if (slots.isEmpty()) {
      return List.of();
    }
    List<OpenReservation.Slot> waiting = slots.stream().filter(slot -> !slot.isResize() && !slot.pod().uid().equals(pod.uid()))
        .filter(slot -> !room.isPlaced(slot.pod()) && !room.isVictim(slot.pod())).toList();
    List<OpenReservation.Slot> direct = waiting.stream().filter(slot -> excludes(slot, pod, searching)).toList();
    // An earlier preemptor ignores a later hold. Whoever took its room would thus take the room of that hold.
    return waiting.stream()
        .filter(
            slot -> direct.contains(slot) || direct.stream().anyMatch(later -> later.reservation.isExclusive() && cameFirst(slot, later)))
        .map(Hold::new).toList();
  }

  /**
   * Returns the holds of the domains that the pod must not enter, by topology key and value. A winner yields only to earlier requests.
   *
   * @param ignored whether a trial has placed or removed the pod with this UID
   */
  public Map<String, Map<String, Hold>> domains(PodInfo pod, Snapshot snapshot, boolean searching, Predicate<String> ignored) {
    OpenReservation.Slot own = room.slotOf(pod);
    Map<String, Map<String, Hold>> domains = new LinkedHashMap<>();
    for (OpenReservation.Slot slot : pod.hasRequiredAntiAffinity() ? exclusive : withRules) {
      if (own != null && own.reservation.isExclusive() && slot.reservation.number > own.reservation.number) {
        continue;
      }
      PodInfo winner = slot.current;
      NodeInfo node = snapshot.node(slot.placement.node());
      if (node == null || !excludes(slot, pod, false) || room.isPlaced(winner) || ignored.test(winner.uid()) || pod.resizeDeferred()) {
        continue;
      }
      // The members of a spread workload may make room at the same time, on different nodes.
      boolean sibling = RoomService.workloadOf(winner).equals(RoomService.workloadOf(pod)) || hasSameSpread(winner, pod);
      boolean together = sibling && (own == null ? searching : !own.placement.node().equals(node.name()));
      Stream.of(together ? Stream.<String>empty() : spreadKeys(winner, pod), antiAffinityKeys(winner, pod), antiAffinityKeys(pod, winner))
          .flatMap(keys -> keys).filter(node.labels()::containsKey)
          .forEach(key -> domains.computeIfAbsent(key, unused -> new HashMap<>()).putIfAbsent(node.labels().get(key), new Hold(slot)));
    }
    return domains;
  }

  private static boolean hasSameSpread(PodInfo a, PodInfo b) {
    return Objects.equals(a.pod().getSpec().getTopologySpreadConstraints(), b.pod().getSpec().getTopologySpreadConstraints());
  }

  private static Stream<String> spreadKeys(PodInfo owner, PodInfo other) {
    return owner.topologySpreadConstraints().stream()
        .filter(constraint -> constraint.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE))
        .filter(constraint -> owner.namespace().equals(other.namespace()) && constraint.mergedSelector().matches(other.labels()))
        .map(SpreadConstraint::topologyKey);
  }

  /** Namespaces may not be watched, so a namespace selector sees only the label that every namespace has. */
  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream()
        .filter(term -> term.matches(other, Map.of("kubernetes.io/metadata.name", other.namespace())))
        .map(AffinityTerm::topologyKey);
  }
}
