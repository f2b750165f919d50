package io.berth.queues.internal.accounting;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.room.PodControllers.Replica;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The place of a replica that is terminating or has just gone. It keeps the pod's charge, since its claims and PodGroup may not last. Only
 * {@link Vacancies} changes it; the {@linkplain io.berth.queues.internal.accounting package} has a diagram of its states.
 */
public final class Vacancy {
  public static final Comparator<Vacancy> OLDEST_FIRST = Comparator.comparingLong(each -> each.number);

  public final Replica replica;
  public final Membership membership;
  public final int priority;
  public final QueueAmounts charge;

  // Only Vacancies writes the fields below, since its indexes and sums depend on them.
  PodInfo pod;
  List<AllocationResult> devices;
  Instant due;
  Instant creatable;
  @Nullable PodInfo heir;
  @Nullable PodInfo claimant;
  State state = State.NEEDLESS;
  boolean isNodeGivenUp;
  boolean isOnlyRoom;
  long number;

  /** The earlier pods of this replica that still had vacancies when this one began. */
  List<PodInfo> predecessors = List.of();

  /** The part of the charge that each new pod has taken over, by its UID. A place has several if they are smaller than the old pod. */
  final Map<String, QueueAmounts> parts = new LinkedHashMap<>();

  /** The pod that stands for the rest of a place that is partly filled. */
  @Nullable PodInfo rest;

  private final Instant firstDue;

  /** Whether the place is held. */
  public enum State {
    /** It is held for a replacement that does not exist yet. */
    AWAITS_CREATION,
    /** It is held for a pending pod. */
    AWAITS_START,
    /** The service wants replicas of another size, which need this room too. */
    AWAITS_OTHER_SIZE,
    /** It has an heir, or the service does not want the replica. Both can change. */
    NEEDLESS,
    /** It is above the quota, or the new pod is in another queue. */
    GIVEN_UP
  }

  /** Creates a place that is not held yet. */
  public Vacancy(Replica replica, PodInfo pod, Membership membership, int priority, QueueAmounts charge, List<AllocationResult> devices,
      Instant creatable, Instant due) {
    this.replica = replica;
    this.pod = pod;
    this.membership = membership;
    this.priority = priority;
    this.charge = charge;
    this.devices = devices;
    this.due = due;
    this.creatable = creatable;
    this.firstDue = due;
  }

  /** Returns the old pod, with the node of the place. */
  public PodInfo pod() {
    return pod;
  }

  public List<AllocationResult> devices() {
    return devices;
  }

  /** Returns when the replacement is due: at the end of the grace period, or as soon as all old pods of the service have gone. */
  public Instant due() {
    return due;
  }

  /** Returns when the controller could create the replacement. While it cannot, this is the latest time for which the place waits. */
  public Instant creatable() {
    return creatable;
  }

  /** Returns the replacement that has filled the place up, with the node that it has or has won. */
  public @Nullable PodInfo heir() {
    return heir;
  }

  /** Returns the pending replacement that waits for the old pod to make room, and needs no other remedy. */
  public @Nullable PodInfo claimant() {
    return claimant;
  }

  public State state() {
    return state;
  }

  /** Returns whether the replacement cannot use the node. It still needs the quota, to start elsewhere. */
  public boolean isNodeGivenUp() {
    return isNodeGivenUp;
  }

  /** Returns whether a claimant has found no other node. That lasts until the place has no claimant of that revision. */
  public boolean isOnlyRoom() {
    return isOnlyRoom;
  }

  /** Returns the position in the order of addition. */
  public long number() {
    return number;
  }

  public boolean isHeld() {
    return state == State.AWAITS_CREATION || state == State.AWAITS_START || state == State.AWAITS_OTHER_SIZE;
  }

  /** Returns whether the place is held for a replacement of its own. */
  public boolean isWanted() {
    return heir == null && (state == State.AWAITS_CREATION || state == State.AWAITS_START);
  }

  /** Returns the key of the old pod's PodGroup, or the empty string. */
  String group() {
    return membership.podGroup().isEmpty() ? "" : pod.namespace() + "/" + membership.podGroup();
  }

  List<String> owners() {
    return membership.podGroup().isEmpty() ? List.of(replica.service()) : List.of(replica.service(), group());
  }

  Stream<PodInfo> podAndPredecessors() {
    return Stream.concat(Stream.of(pod), predecessors.stream());
  }

  public boolean holdsNode() {
    return isHeld() && !isNodeGivenUp;
  }

  public boolean holdsOnlyQuota() {
    return isHeld() && isNodeGivenUp;
  }

  public boolean hasHeir(PodInfo candidate) {
    return parts.containsKey(candidate.uid());
  }

  public Stream<String> uidsOfHeirs() {
    return parts.keySet().stream();
  }

  public QueueAmounts partOf(String uidOfHeir) {
    return parts.getOrDefault(uidOfHeir, QueueAmounts.ZERO);
  }

  QueueAmounts filled() {
    return parts.values().stream().reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  public boolean isPartlyFilled() {
    return heir == null && !parts.isEmpty();
  }

  /** Returns the amounts that a hold of this place keeps. */
  public QueueAmounts room() {
    return isPartlyFilled() ? charge.minus(filled()) : charge;
  }

  /** Returns the pod that stands for the {@link #room} in a hold. */
  public PodInfo standIn() {
    return rest == null ? pod : rest;
  }

  /** Returns the resource by which the sizes of replicas are compared. */
  public QueueResource measure() {
    return charge.get(QueueResource.GPU).signum() > 0 ? QueueResource.GPU : QueueResource.CPU;
  }

  /** Returns whether the other pod was created after the old one had begun to terminate, or in that second. */
  public boolean precedes(PodInfo other) {
    return secondOfLoss() <= ObjectTimes.creationOf(other.pod()).orElse(Instant.MIN).getEpochSecond();
  }

  /** Returns the epoch second in which the old pod began to terminate. */
  public long secondOfLoss() {
    return ObjectTimes.startOfTermination(pod.pod()).orElse(firstDue).getEpochSecond();
  }

  /** Exchanges the nodes and devices of two places. */
  void swapWith(Vacancy other) {
    String node = pod.nodeName();
    List<AllocationResult> own = devices;
    moveTo(other.pod.nodeName(), other.devices);
    other.moveTo(node, own);
  }

  private void moveTo(String node, List<AllocationResult> devicesThere) {
    pod = pod.withNodeName(node);
    rest = rest == null ? null : rest.withNodeName(node);
    devices = devicesThere;
  }

  QueueUsage usage() {
    return QueueUsage.placed(room(), membership.preemptible());
  }
}
