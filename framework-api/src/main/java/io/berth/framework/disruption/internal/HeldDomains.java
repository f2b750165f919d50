package io.berth.framework.disruption.internal;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The topology domains that one pod must not enter, because it could keep the pods of a hold off their nodes. Valid for one cycle. */
public final class HeldDomains {
  private final RoomTracker room;
  private final PodInfo pod;
  private final Snapshot snapshot;
  private final Map<String, Map<String, RoomHold>> byKeyAndValue = new LinkedHashMap<>();

  /**
   * Finds the domains.
   *
   * @param searching whether the pod is in the trial of a search for victims
   * @param ignored whether a trial has placed or removed the pod with this UID
   */
  public HeldDomains(HeldRoom held, PodInfo pod, Snapshot snapshot, boolean searching, Predicate<String> ignored) {
    this.room = held.room;
    this.pod = pod;
    this.snapshot = snapshot;
    List<JobRoom> jobs = held.jobsAgainst(pod);
    for (RoomHold hold : held.closingDomainsTo(pod)) {
      if (hold instanceof OpenReservation.Slot slot && !ignored.test(slot.pod().uid()) && held.excludes(slot, pod, false)) {
        closeForWinner(slot, searching);
      } else if (jobs.contains(hold)) {
        hold.arriving().forEach(member -> closeAround(member, hold, true));
      }
    }
  }

  /** Returns the hold of a domain that the node is in, or {@code null}. */
  public @Nullable RoomHold holdOf(NodeInfo node) {
    for (Map.Entry<String, Map<String, RoomHold>> byKey : byKeyAndValue.entrySet()) {
      RoomHold hold = byKey.getValue().get(node.labels().get(byKey.getKey()));
      if (hold != null && (hold.kind() == RoomHold.Kind.REQUEST || !node.name().equals(room.held().ownNode(pod)))) {
        return hold;
      }
    }
    return null;
  }

  /** Returns whether the hold can close a domain to a pod that has no rules of its own. */
  static boolean hasRules(RoomHold hold) {
    return hold.arriving().stream().map(RoomRequest.Placement::pod).anyMatch(pod -> pod.hasRequiredAntiAffinity()
        || !pod.topologySpreadConstraints().isEmpty() || (hold.kind() == RoomHold.Kind.REQUEST && wantsToBeNear(pod, pod)));
  }

  /** A winner yields only to earlier requests. */
  private void closeForWinner(OpenReservation.Slot slot, boolean searching) {
    OpenReservation.Slot own = room.slotOf(pod);
    PodInfo winner = slot.current;
    NodeInfo node = snapshot.node(slot.placement.node());
    boolean isLater = own != null && own.reservation.isExclusive() && slot.reservation.number > own.reservation.number;
    if (node == null || isLater || room.isPlaced(winner) || pod.resizeDeferred()) {
      return;
    }
    // The members of a spread workload may make room at the same time, on different nodes.
    boolean sibling = RoomService.workloadOf(winner).equals(RoomService.workloadOf(pod)) || hasSameSpread(winner, pod);
    boolean together = sibling && (own == null ? searching : !own.placement.node().equals(node.name()));
    closeAround(slot.arriving().get(0), slot, !together);
    if (wantsToBeNear(winner, winner) && wantsToBeNear(winner, pod) && isFirstOfItsKind(winner)) {
      closeOtherDomains(slot, node);
    }
  }

  private void closeAround(RoomRequest.Placement arriving, RoomHold hold, boolean bySpread) {
    NodeInfo node = snapshot.node(arriving.node());
    PodInfo holder = arriving.pod();
    Stream.of(bySpread ? spreadKeys(holder, pod) : Stream.<String>empty(), antiAffinityKeys(holder, pod), antiAffinityKeys(pod, holder))
        .flatMap(keys -> keys).forEach(key -> close(key, node, hold));
  }

  /**
   * A pod with an affinity to pods like itself may go anywhere only while there are none. If one replica has won room in zone a, for
   * example, and the second started in zone b, the first would have to follow it, and its victims would have left in vain.
   */
  private void closeOtherDomains(OpenReservation.Slot slot, NodeInfo held) {
    for (AffinityTerm term : slot.current.requiredAffinityTerms()) {
      String key = term.topologyKey();
      snapshot.nodes().stream().filter(node -> !Objects.equals(node.labels().get(key), held.labels().get(key)))
          .forEach(node -> close(key, node, slot));
    }
  }

  private void close(String key, @Nullable NodeInfo node, RoomHold hold) {
    String value = node == null ? null : node.labels().get(key);
    if (value != null) {
      byKeyAndValue.computeIfAbsent(key, unused -> new HashMap<>()).putIfAbsent(value, hold);
    }
  }

  private static boolean wantsToBeNear(PodInfo owner, PodInfo other) {
    return !owner.requiredAffinityTerms().isEmpty() && owner.requiredAffinityTerms().stream().allMatch(term -> matches(term, other));
  }

  private boolean isFirstOfItsKind(PodInfo winner) {
    return snapshot.nodes().stream().flatMap(node -> node.pods().stream())
        .noneMatch(other -> wantsToBeNear(winner, other) && !other.terminating() && !room.isVictim(other));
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

  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> matches(term, other)).map(AffinityTerm::topologyKey);
  }

  /** Namespaces may not be watched, so a namespace selector sees only the label that every namespace has. */
  private static boolean matches(AffinityTerm term, PodInfo pod) {
    return term.matches(pod, Map.of("kubernetes.io/metadata.name", pod.namespace()));
  }
}
