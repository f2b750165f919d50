package io.berth.framework.disruption.internal;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.EvictionCause;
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
import org.jspecify.annotations.Nullable;

/**
 * The room that Filter must keep beyond what nominations hold. A reclaim or plan holds its nodes against all priorities, and also the
 * topology domains in which another pod could keep a winner off its node, by a hard spread constraint or a required anti-affinity.
 *
 * <p>As upstream, a pod always leaves the room of a nominated pod of equal or higher priority alone. Beyond that, {@link #excludes} is the
 * one order of precedence between a pod and held room. The first rule that applies decides:
 *
 * <ol>
 *   <li>No room is held against a system-critical pod, or against a winner of the same request. A resize holds none: its node counts it.
 *   <li>A search for a reclaim or plan leaves all held room alone.
 *   <li>A preemptor ignores later requests on its node, and the winner of a later reclaim or plan leaves the preemptor's room alone.
 *   <li>A reclaim or plan holds its room against every other pod.
 *   <li>A preemptor holds its room up to the priority of its victims, so that their replacements do not take it back.
 * </ol>
 *
 * <p>A plan, which also closes whole nodes, asks {@link #nodeBeforePlan}. The room of waiting jobs comes after all of these; see
 * {@link JobHolds}.
 *
 * <p>For example, preemptor P evicts A from a node, and then a reclaim for R evicts B there. The reclaim's search has counted P (rule 2).
 * When A is gone, P takes its room although B is still there (rule 3): if it waited for B, it would preempt again. A new pod of any priority
 * gets neither room; see {@link #on}.
 */
public final class HeldRoom {
  private final RoomTracker room;
  private final JobHolds jobs;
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
    this.jobs = new JobHolds(room);
  }

  /** Returns the room that is kept for jobs without evictions. */
  public JobHolds jobs() {
    return jobs;
  }

  void add(OpenReservation.Slot slot) {
    if (slot.reservation.isExclusive() && !slot.isResize()) {
      exclusive.add(slot);
      if (slot.pod().hasRequiredAntiAffinity() || !slot.pod().topologySpreadConstraints().isEmpty()
          || wantsToBeNear(slot.pod(), slot.pod())) {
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

  /**
   * Returns whether the pod must leave the room of a winner alone.
   *
   * @param searching whether the pod is in the trial of a search for victims
   */
  boolean excludes(OpenReservation.Slot slot, PodInfo pod, boolean searching) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (pod.isSystemCritical() || slot.isResize() || (own != null && own.reservation.equals(slot.reservation))) {
      return false;
    }
    if (searching) {
      return true;
    }
    if (own != null && goesFirst(own, slot) && own.placement.node().equals(slot.placement.node())) {
      return false;
    }
    if (own != null && goesFirst(slot, own) && own.reservation.isExclusive()) {
      return true;
    }
    return slot.reservation.isExclusive() || (raised.contains(slot) && pod.priority() <= slot.reservation.heldUpTo);
  }

  /** Returns whether the first slot is that of a preemptor which asked before the other's request. */
  private static boolean goesFirst(OpenReservation.Slot preemptor, OpenReservation.Slot other) {
    return !preemptor.reservation.isExclusive() && preemptor.reservation.number < other.reservation.number;
  }

  /**
   * Returns the node on which a pod takes its own room although a plan holds the pod back, or {@code null}. The plan's search has left that
   * room alone (rule 2). A reclaim's room would expire while its winner waits, and a preemptor would evict again on another node.
   *
   * @param closedToOthers whether the plan keeps the pod off this node while it may use other nodes
   */
  public @Nullable String nodeBeforePlan(PodInfo pod, Predicate<String> closedToOthers) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (own == null) {
      return null;
    }
    boolean preempts = own.reservation.request().cause() == EvictionCause.PREEMPTION;
    return own.reservation.expires() || (preempts && closedToOthers.test(own.placement.node())) ? own.placement.node() : null;
  }

  /**
   * Returns the holds on a node that apply to the pod, for winners that have no node yet and are no victims themselves.
   *
   * <p>A pod that a reclaim or plan excludes is also kept from the room of earlier preemptors on that node, even if it outranks them. In the
   * class's example, a pod that took the room of P would leave P to take that of R, because P ignores the later request.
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
    List<OpenReservation.Slot> firm = direct.stream().filter(slot -> slot.reservation.isExclusive()).toList();
    return waiting.stream().filter(slot -> direct.contains(slot) || firm.stream().anyMatch(later -> goesFirst(slot, later)))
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
      if (wantsToBeNear(winner, winner) && wantsToBeNear(winner, pod) && isFirstOfItsKind(winner, snapshot)) {
        closeOtherDomains(slot, node, snapshot, domains);
      }
    }
    return domains;
  }

  private static boolean wantsToBeNear(PodInfo owner, PodInfo other) {
    return !owner.requiredAffinityTerms().isEmpty() && owner.requiredAffinityTerms().stream().allMatch(term -> matches(term, other));
  }

  private boolean isFirstOfItsKind(PodInfo winner, Snapshot snapshot) {
    return snapshot.nodes().stream().flatMap(node -> node.pods().stream())
        .noneMatch(other -> wantsToBeNear(winner, other) && !other.terminating() && !room.isVictim(other));
  }

  /**
   * A pod with an affinity to pods like itself may go anywhere only while there are none. If one replica has won room in zone a, for
   * example, and the second started in zone b, the first would have to follow it, and its victims would have left in vain.
   */
  private static void closeOtherDomains(OpenReservation.Slot slot, NodeInfo held, Snapshot snapshot,
      Map<String, Map<String, Hold>> domains) {
    for (AffinityTerm term : slot.current.requiredAffinityTerms()) {
      String key = term.topologyKey();
      snapshot.nodes().stream().flatMap(node -> Stream.ofNullable(node.labels().get(key)))
          .filter(value -> !value.equals(held.labels().get(key)))
          .forEach(value -> domains.computeIfAbsent(key, unused -> new HashMap<>()).putIfAbsent(value, new Hold(slot)));
    }
  }

  /** Returns the topology keys in whose domains another pod could keep a winner off its node. */
  static Stream<String> conflictingKeys(PodInfo winner, PodInfo other) {
    return Stream.of(spreadKeys(winner, other), antiAffinityKeys(winner, other), antiAffinityKeys(other, winner)).flatMap(keys -> keys);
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

  /**
   * Returns a value that is equal for pods of one priority that all held room treats alike, provided that none is held for them. It is
   * {@code null} while a topology domain is held, since that depends on a pod's labels.
   */
  public @Nullable Object signatureOf(PodInfo pod) {
    return withRules.isEmpty() ? jobs.signatureOf(pod) : null;
  }
}
