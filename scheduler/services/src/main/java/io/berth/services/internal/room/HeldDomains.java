package io.berth.services.internal.room;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.services.internal.ports.ClusterFacts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topology domains that one pod must not enter, because it could keep the pods of a hold off their nodes. A winner's
 * {@code ReadWriteOncePod} volume closes the whole cluster to its other users. Valid for one cycle.
 */
public final class HeldDomains {
  private final RoomTracker room;
  private final ClusterFacts namespaces;
  private final PodInfo pod;
  private final Snapshot snapshot;
  private final Map<String, Map<String, RoomHold>> byKeyAndValue = new LinkedHashMap<>();
  private final Predicate<PodInfo> isRivalForVolume;
  private @Nullable RoomHold ofVolume;

  /**
   * Finds the domains.
   *
   * @param ignored whether a trial has placed or removed the pod with this UID
   */
  public HeldDomains(HeldRoom held, PodInfo pod, Snapshot snapshot, Predicate<String> ignored) {
    RoomPrecedence precedence = held.room.precedence();
    this.room = held.room;
    this.namespaces = room.parts().clusterFacts();
    this.pod = pod;
    this.snapshot = snapshot;
    this.isRivalForVolume = held.rivalsForVolumesOf(pod);
    List<JobRoom> jobs = closingAmong(precedence.jobsClosingDomainsTo(pod));
    if (held.shortcutCheck().isOn()) {
      held.shortcutCheck().expectSame("the holds that close domains to pod " + pod.key(), jobs,
          () -> closingAmong(precedence.jobsAgainst(pod)));
    }
    for (OpenReservation.Slot slot : precedence.winnersClosingDomainsTo(pod)) {
      if (!ignored.test(slot.pod().uid()) && appliesTo(slot, pod)) {
        closeForWinner(slot);
      }
    }
    jobs.forEach(job -> job.arriving().forEach(member -> closeAround(member, job)));
  }

  /** Returns the holds that close any domain, in their order of precedence. */
  private List<JobRoom> closingAmong(List<JobRoom> jobs) {
    return jobs.stream().filter(job -> job.arriving().stream().anyMatch(member -> closedKeys(member.pod(), job).findAny().isPresent()))
        .sorted(Comparator.comparing(RoomHold::rank)).toList();
  }

  /** A preemptor's domains are held against the same priorities as its node. */
  private boolean appliesTo(OpenReservation.Slot slot, PodInfo other) {
    OpenReservation.Slot own = room.slotOf(other);
    boolean isExempt = other.isSystemCritical() || (own != null && own.reservation.equals(slot.reservation));
    return slot.reservation.isExclusive() ? room.precedence().excludes(slot, other, false)
        : !isExempt && room.isHeldAgainst(slot.current, other);
  }

  /** Returns the hold of a domain that the node is in, or {@code null}. */
  public @Nullable RoomHold holdOf(NodeInfo node) {
    for (Map.Entry<String, Map<String, RoomHold>> byKey : byKeyAndValue.entrySet()) {
      RoomHold hold = byKey.getValue().get(node.labels().get(byKey.getKey()));
      if (hold != null && (hold.rank() == RoomHold.Rank.REQUEST || !node.name().equals(room.held().ownNode(pod)))) {
        return hold;
      }
    }
    return ofVolume;
  }

  /** Returns whether the hold can close a domain to a pod that has no rules of its own. */
  static boolean hasRules(RoomHold hold) {
    return hold.arriving().stream().map(RoomRequest.Placement::pod).anyMatch(pod -> pod.hasRequiredAntiAffinity()
        || !pod.topologySpreadConstraints().isEmpty() || (hold.rank() == RoomHold.Rank.REQUEST && selectsItsOwnLabels(pod)));
  }

  /** Namespaces are not compared, since their labels may change while the hold lasts. */
  private static boolean selectsItsOwnLabels(PodInfo pod) {
    return !pod.requiredAffinityTerms().isEmpty()
        && pod.requiredAffinityTerms().stream().allMatch(term -> term.selector().matches(pod.labels()));
  }

  /** A winner yields only to earlier requests. A search places the {@link SpreadWinners}, so that those close nothing to it. */
  private void closeForWinner(OpenReservation.Slot slot) {
    OpenReservation.Slot own = room.slotOf(pod);
    PodInfo winner = slot.current;
    NodeInfo node = snapshot.node(slot.placement.node());
    boolean isLater = own != null && slot.reservation.number > own.reservation.number
        && (own.reservation.isExclusive() || appliesTo(own, winner));
    if (node == null || isLater || room.isPlaced(winner) || pod.resizeDeferred()) {
      return;
    }
    closeAround(slot.arriving().get(0), slot);
    if (ofVolume == null && isRivalForVolume.test(winner)) {
      ofVolume = slot;
    }
    if (wantsToBeNear(winner, winner) && wantsToBeNear(winner, pod) && isFirstOfItsKind(winner)) {
      closeOtherDomains(slot, node);
    }
  }

  private void closeAround(RoomRequest.Placement arriving, RoomHold hold) {
    NodeInfo node = snapshot.node(arriving.node());
    closedKeys(arriving.pod(), hold).forEach(key -> close(key, node, hold));
  }

  private Stream<String> closedKeys(PodInfo holder, RoomHold hold) {
    // The replicas of a workload preempt side by side, since their dry runs count each other.
    boolean isReplica = hold.isOfSinglePreemptor() && holder.topologySpreadConstraints().equals(pod.topologySpreadConstraints());
    Stream<String> antiAffinity = Stream.concat(antiAffinityKeys(holder, pod), antiAffinityKeys(pod, holder));
    return isReplica ? antiAffinity : Stream.concat(spreadKeys(holder, pod), antiAffinity);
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
      byKeyAndValue.computeIfAbsent(key, _ -> new HashMap<>()).putIfAbsent(value, hold);
    }
  }

  private boolean wantsToBeNear(PodInfo owner, PodInfo other) {
    return !owner.requiredAffinityTerms().isEmpty() && owner.requiredAffinityTerms().stream().allMatch(term -> matches(term, other));
  }

  private boolean isFirstOfItsKind(PodInfo winner) {
    return snapshot.nodes().stream().flatMap(node -> node.pods().stream())
        .noneMatch(other -> wantsToBeNear(winner, other) && !other.terminating() && !room.isVictim(other));
  }

  private static Stream<String> spreadKeys(PodInfo owner, PodInfo other) {
    return SpreadWinners.hardConstraints(owner)
        .filter(constraint -> owner.namespace().equals(other.namespace()) && constraint.mergedSelector().matches(other.labels()))
        .map(SpreadConstraint::topologyKey);
  }

  private Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> matches(term, other)).map(AffinityTerm::topologyKey);
  }

  private boolean matches(AffinityTerm term, PodInfo pod) {
    return term.matches(pod, namespaces.ofNamespace(pod.namespace()));
  }
}
