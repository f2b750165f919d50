package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LivePods;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The transitions of one reservation, as {@link RoomService} draws them. Most states are derived from the pods as the watch shows them. */
final class OpenReservation implements Reservation {
  /** How long a victim may take to begin terminating or overrun its grace period, and how long free room waits for a reclaim's winner. */
  static final Duration PATIENCE = Duration.ofSeconds(30);
  /** How long after losing their room the winners of an all-or-nothing request search again. */
  private static final Duration GANG_RETRY = Duration.ofSeconds(5);

  private final RoomTracker room;
  private final RoomRequest request;
  private final RoomListener listener;
  private final Handle handle;
  private final Instant since;
  private final Map<String, Slot> slots = new LinkedHashMap<>();
  /** The victims, and other pods that are leaving the winners' nodes, by UID. Spared pods are removed. */
  private final Map<String, PodInfo> leaving = new LinkedHashMap<>();
  /** The same pods by node, until they change. */
  private @Nullable Map<String, List<PodInfo>> leavingByNode;
  private final Set<String> ownVictims;
  /** The pods that only this reservation keeps off a node, to be retried when room is released. */
  private final Map<String, PodInfo> excluded = new LinkedHashMap<>();
  final EvictionRun run;
  final ManagedBy managedBy;
  final AwayNodes awayNodes;
  final FutileEvictionCheck futility;
  /** The highest priority against which a preemptor's room is held. */
  final int heldUpTo;
  /** The queue of a preemptor, or the empty string. */
  private final String preemptingQueue;
  /** The UIDs of the running pods which that queue loses. Spared pods are removed. */
  private final Set<String> lossesOfQueue = new HashSet<>();
  /** The position in the order of opening. */
  final long number;
  private @Nullable State end;
  private String reason = "";
  private boolean reviewPosted;
  private boolean hasEvicted;
  private final Alarm alarm;
  final WinnerWait wait;

  /** The room of one winner. */
  static final class Slot implements RoomHold {
    final OpenReservation reservation;
    final RoomRequest.Placement placement;
    /** True if the nomination is kept whatever the pod's cycles or its status say. */
    boolean pinned;
    /** True if the winner was assumed since its nomination, which ended the hold on its devices. */
    boolean wasAssumed;
    /** True if a cycle of the winner has ended since the request was opened. */
    boolean attempted;
    /** True if a {@link Takeover} has found that the leaving pods do not free enough for the winner, beside the other nominees. */
    boolean isOverbooked;
    /** The winner as the watch last showed it: a pending pod can be resized or relabelled. */
    PodInfo current;

    int failedBindings;
    String bindingFailure = "";

    Slot(OpenReservation reservation, RoomRequest.Placement placement) {
      this.reservation = reservation;
      this.placement = placement;
      this.current = placement.pod();
    }

    PodInfo pod() {
      return placement.pod();
    }

    boolean isResize() {
      return !pod().nodeName().isEmpty();
    }

    @Override
    public Rank rank() {
      return Rank.REQUEST;
    }

    @Override
    public String plugin() {
      return reservation.request.plugin();
    }

    @Override
    public List<RoomRequest.Placement> arriving() {
      return List.of(new RoomRequest.Placement(current, placement.node(), placement.standIn()));
    }

    @Override
    public String purpose() {
      return "reserved for a " + (reservation.request.cause().isPlan() ? "placement plan" : reservation.request.cause());
    }

    @Override
    public boolean isOfSinglePreemptor() {
      return reservation.managedBy == ManagedBy.POD;
    }

    @Override
    public void retryLater(PodInfo pod) {
      reservation.excluded.put(pod.uid(), pod);
    }

    @Override
    public String toString() {
      return reservation.request.toString();
    }
  }

  OpenReservation(RoomTracker room, RoomRequest request, RoomListener listener, Handle handle, ManagedBy managedBy, long number) {
    this.managedBy = managedBy;
    this.heldUpTo = request.victims().stream().mapToInt(victim -> victim.pod().priority()).max().orElse(Integer.MIN_VALUE);
    this.room = room;
    this.preemptingQueue = request.cause().isPreemption() ? queueOf(request.placements().get(0).pod()) : "";
    request.victims().stream().map(RoomRequest.Victim::pod).filter(pod -> request.isResumed() || !pod.terminating())
        .filter(pod -> !preemptingQueue.isEmpty() && queueOf(pod).equals(preemptingQueue))
        .forEach(pod -> lossesOfQueue.add(pod.uid()));
    this.request = request;
    this.listener = listener;
    this.handle = handle;
    this.alarm = new Alarm(handle, this::review);
    this.awayNodes = new AwayNodes(room, this, handle);
    this.futility = new FutileEvictionCheck(room, this, handle);
    this.wait = new WinnerWait(room, this, handle, alarm);
    this.number = number;
    this.since = handle.timers().now();
    request.placements().forEach(placement -> slots.put(placement.pod().uid(), new Slot(this, placement)));
    request.victims().forEach(victim -> leaving.put(victim.pod().uid(), victim.pod()));
    ownVictims = Set.copyOf(leaving.keySet());
    List<RoomRequest.Victim> running = request.victims().stream().filter(victim -> !victim.pod().terminating()).toList();
    run = new EvictionRun(this, handle, new Groups(handle, handle.runner().preemptionExtensions()).units(running));
  }

  /** Returns whether the room is held against all priorities, as for a reclaim or plan. */
  boolean isExclusive() {
    return !request.cause().isPreemption();
  }

  /** Returns whether a queue loses pods for this room, which closes it to the pods of other queues. */
  boolean isClosedToOtherQueues() {
    return !lossesOfQueue.isEmpty();
  }

  /** A borrower's room is not closed to an owner, which would only reclaim it later. */
  boolean isClosedToQueueOf(PodInfo pod) {
    String queue = isClosedToOtherQueues() ? queueOf(pod) : "";
    return !queue.isEmpty() && !queue.equals(preemptingQueue) && !isOwnerAgainst(pod, request.placements().get(0).pod());
  }

  private String queueOf(PodInfo pod) {
    return room.queueRules().searchFor(pod).map(search -> search.queueOf(pod)).orElse("");
  }

  private boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor) {
    return room.queueRules().searchFor(preemptor).filter(search -> search.isOwnerAgainst(pod, preemptor)).isPresent();
  }

  @Override
  public boolean expires() {
    return managedBy == ManagedBy.SERVICE;
  }

  Collection<Slot> slots() {
    return List.copyOf(slots.values());
  }

  Collection<PodInfo> leaving() {
    return leaving.values();
  }

  boolean evicts(PodInfo pod) {
    return ownVictims.contains(pod.uid());
  }

  /** Returns whether the watch has yet to show that one of this request's victims on the node is leaving. */
  boolean hasRunningVictimOn(String node) {
    return leavingOn(node).anyMatch(pod -> evicts(pod) && room.isVictim(pod) && !LivePods.isGoing(handle, pod));
  }

  /** Gives up on the victim of another request, which stays after all. */
  void stopAwaiting(PodInfo pod) {
    leaving.remove(pod.uid());
    leavingByNode = null;
    slots().stream().filter(slot -> !slot.isResize())
        .forEach(slot -> handle.runner().runVictimExtensionsForgetVictims(slot.pod(), slot.placement.node(), List.of(pod)));
  }

  void alsoAwait(PodInfo pod) {
    leaving.putIfAbsent(pod.uid(), pod);
    leavingByNode = null;
  }

  void notify(Consumer<RoomListener> call) {
    room.notify(call);
    PluginExceptions.run(request.plugin(), "a RoomListener", () -> call.accept(listener));
  }

  @Override
  public RoomRequest request() {
    return request;
  }

  @Override
  public Instant since() {
    return since;
  }

  boolean isOpen() {
    return end == null;
  }

  /** Returns whether further evictions serve a winner. A plan goes on for the sake of its order. */
  boolean needsRoom() {
    return isOpen() && (managedBy == ManagedBy.PLUGIN || slots.values().stream().anyMatch(this::isWaiting));
  }

  boolean isWaiting(Slot slot) {
    return slot.isResize() || !room.isPlaced(slot.pod());
  }

  List<PodInfo> waitingWinners() {
    return slots.values().stream().filter(slot -> isWaiting(slot) && !slot.placement.standIn()).map(slot -> slot.current).toList();
  }

  /** Returns whether the request has cost a pod, or continues one that may have. */
  boolean hasEvicted() {
    return hasEvicted || (request.isResumed() && !leaving.isEmpty());
  }

  boolean hasFailedBinding() {
    return slots.values().stream().anyMatch(slot -> slot.failedBindings > 0);
  }

  boolean awaitsAwayNodes() {
    return futility.hasBrake() && !followsUpstream();
  }

  void nodeChanged(Slot slot) {
    if (awaitsAwayNodes()) {
      awayNodes.nodeChanged(slot);
      reviewLater();
    }
  }

  /** A preemptor chooses again in its next cycle. A gang that has evicted keeps its other places meanwhile. */
  void loseNode(AwayNodes.Absence absence) {
    String why = "node " + absence.slot().placement.node() + " cannot take the pod any more: " + absence.cause();
    if (managedBy == ManagedBy.POD) {
      if (!futility.isExcused()) {
        futility.excuse();
        handle.activator().activate(waitingWinners());
      }
    } else if (request.isAllOrNothing()) {
      List<PodInfo> others = usablePlaces();
      List<PodInfo> gone = room.leavingFor(this);
      abandon(why);
      if (hasEvicted()) {
        room.keepPlaces(handle, this, others, gone);
      }
    } else {
      release(absence.slot().pod(), why);
      reviewLater();
    }
  }

  /** Returns the waiting winners with their nodes, unless those are away. */
  List<PodInfo> usablePlaces() {
    return slots.values().stream().filter(slot -> isWaiting(slot) && !awayNodes.contains(slot))
        .map(slot -> slot.current.withNodeName(slot.placement.node())).toList();
  }

  @Override
  public boolean isReplaceable() {
    return Reservation.super.isReplaceable() && !awayNodes.mayReturn();
  }

  @Override
  public State state() {
    if (end != null) {
      return end;
    }
    if (!run.isOver()) {
      return State.EVICTING;
    }
    return awaited().isEmpty() ? State.FREE : State.RELEASING;
  }

  @Override
  public String reason() {
    return reason;
  }

  @Override
  public List<RoomRequest.Placement> placements() {
    return slots.values().stream().map(slot -> slot.placement).toList();
  }

  @Override
  public List<String> awaited() {
    List<String> pods = present().map(pod -> "pod " + pod.key()).toList();
    return !pods.isEmpty() ? pods : leaving.values().stream().filter(this::awaitsReleaseBy)
        .flatMap(pod -> handle.runner().unreleased(pod).stream()).distinct().toList();
  }

  /** Returns the pods that are gone, and whose release the request waits for if they have anything left. */
  List<PodInfo> departed() {
    return leaving.values().stream().filter(pod -> LivePods.latest(handle, pod) == null && awaitsReleaseBy(pod)).toList();
  }

  private boolean awaitsReleaseBy(PodInfo pod) {
    PodInfo latest = LivePods.latest(handle, pod);
    return latest == null ? hasEvicted() || evicts(pod) || !room.unreleased().isOverdue(pod) : !room.hangs(latest);
  }

  /** Returns the leaving pods that still have their node. Only a plan, which has its own time limit, waits for one that is overdue. */
  Stream<PodInfo> present() {
    Instant now = handle.timers().now();
    return leaving.values().stream().flatMap(pod -> Stream.ofNullable(LivePods.latest(handle, pod)))
        .filter(pod -> room.isVictim(pod) && (managedBy == ManagedBy.PLUGIN || room.hangsAt(pod).isAfter(now)));
  }

  @Override
  public void handOver(PodInfo from, PodInfo to, boolean standIn) {
    Slot old = slots.get(from.uid());
    if (old != null) {
      var slot = new Slot(this, new RoomRequest.Placement(to, old.placement.node(), standIn));
      room.supersede(to);
      remove(old, "");
      slots.put(to.uid(), slot);
      room.held().add(slot);
      notify(each -> each.held(this, slot.placement));
    }
  }

  @Override
  public Status nominate(PodInfo winner) {
    Slot slot = slots.get(winner.uid());
    PodInfo pod = LivePods.latest(handle, winner);
    if (slot == null || pod == null || pod.terminating() || room.isPlaced(pod)) {
      return Status.SUCCESS;
    }
    slot.pinned = false;
    Status status = handle.planning().nominate(pod, slot.placement.node(), leavingFrom(slot));
    slot.pinned = managedBy != ManagedBy.POD && status.isSuccess();
    slot.wasAssumed = false;
    if (status.isError()) {
      room.parts().searchFailures().nominationFailed(pod, status.message());
    }
    return status;
  }

  List<PodInfo> leavingFrom(Slot slot) {
    return leavingOn(slot.placement.node()).filter(pod -> !room.isBack(pod, this)).toList();
  }

  private Stream<PodInfo> leavingOn(String node) {
    if (leavingByNode == null) {
      leavingByNode = leaving.values().stream().collect(Collectors.groupingBy(PodInfo::nodeName));
    }
    return leavingByNode.getOrDefault(node, List.of()).stream();
  }

  @Override
  public void withdrawNomination(PodInfo winner) {
    Slot slot = slots.get(winner.uid());
    if (slot != null) {
      withdraw(slot);
    }
  }

  private void withdraw(Slot slot) {
    slot.pinned = false;
    if (managedBy != ManagedBy.POD && !slot.placement.standIn() && !slot.isResize()) {
      List<PodInfo> staying = leavingFrom(slot).stream().filter(pod -> !room.victims.hasLeft(pod)).toList();
      handle.planning().withdraw(slot.pod(), slot.placement.node(), staying);
    }
  }

  @Override
  public void release(PodInfo winner, String why) {
    Slot slot = slots.get(winner.uid());
    if (slot != null) {
      reason = why;
      remove(slot, "");
      endIfEmpty();
      if (request.isAllOrNothing()) { // in a later task, because the caller may be going through the other winners
        handle.schedulingExecutor().execute(() -> abandon(why));
      }
    }
  }

  @Override
  public void abandon(String why) {
    if (isOpen()) {
      if (managedBy == ManagedBy.PLUGIN) {
        futility.reportHangingVictim();
      }
      reason = why;
      end = State.ABANDONED;
      slots().forEach(slot -> remove(slot, ""));
      ended();
    }
  }

  private void remove(Slot slot, String boundTo) {
    if (boundTo.isEmpty()) {
      futility.reportFailedBindings(slot);
      futility.reportUnlessExcused(reason);
    } else if (slot.isResize()) {
      room.winnerBrake.started(slot.current);
    }
    slots.remove(slot.pod().uid());
    room.held().remove(slot);
    if (boundTo.isEmpty() || !run.isOver()) {
      withdraw(slot);
    }
    notify(each -> each.released(this, slot.placement, !boundTo.isEmpty()));
    retryExcluded();
    if (boundTo.isEmpty()) {
      room.held().givenUp(slot);
    }
  }

  void retryExcluded() {
    room.retries.retry(excluded);
  }

  /** Ends a request that was refused before it was opened, so that no later review reports it to listeners. */
  void discard() {
    end = State.ABANDONED;
    alarm.cancel();
  }

  private void endIfEmpty() {
    if (isOpen() && slots.isEmpty()) {
      end = reason.isEmpty() ? State.BOUND : State.ABANDONED;
      ended();
    }
  }

  private void ended() {
    alarm.cancel();
    room.ended(this);
    notify(each -> each.ended(this));
    if (end == State.ABANDONED && request.isAllOrNothing()) {
      List<PodInfo> winners = request.placements().stream().map(RoomRequest.Placement::pod).toList();
      handle.timers().schedule(GANG_RETRY, () -> handle.schedulingExecutor().execute(() -> handle.activator().activate(winners)));
    }
  }

  /** Records an eviction that succeeded. A bound victim of a reclaim must show as terminating in time. */
  void evicted(RoomRequest.Victim victim, Eviction outcome) {
    PodInfo pod = victim.pod();
    room.victims.evicted(pod, this, outcome instanceof Eviction.InMemory);
    Slot own = room.slotOf(pod);
    if (own != null && own.reservation.expires()) {
      own.reservation.futility.excuse();
      own.reservation.release(pod, "pod " + pod.key() + " was evicted itself");
    }
    if (!(outcome instanceof Eviction.AlreadyGone)) {
      hasEvicted = true;
      notify(each -> each.evicted(this, victim));
    }
    if (expires() && !(outcome instanceof Eviction.InMemory)) {
      room.victims.expectTermination(pod, this, () -> {
        PodInfo first = request.placements().get(0).pod();
        if (!slots.containsKey(first.uid())) { // the winners that still wait are told below
          handle.runner().runVictimExtensionsForgetVictims(first, pod.nodeName(), List.of(pod));
        }
        spare(Map.of(victim, "its eviction showed no effect"));
      });
    }
  }

  /** Records the end of the run, with the victims that stay and the failure of each. The failure is empty if none was attempted. */
  void evictionsOver(Map<RoomRequest.Victim, String> failures) {
    spare(failures);
    reviewLater();
  }

  private void spare(Map<RoomRequest.Victim, String> failures) {
    failures.forEach((victim, failure) -> room.victims.remove(victim.pod(), this));
    List<PodInfo> pods = failures.keySet().stream().map(RoomRequest.Victim::pod).toList();
    for (RoomRequest.Placement winner : managedBy == ManagedBy.POD ? request.placements() : placements()) {
      if (!pods.isEmpty() && winner.pod().nodeName().isEmpty() && !winner.standIn()) {
        handle.runner().runVictimExtensionsForgetVictims(winner.pod(), winner.node(), pods);
      }
    }
    failures.entrySet().stream().filter(failure -> !failure.getValue().isEmpty()).findFirst()
        .ifPresent(failure -> evictionFailed(failure.getKey().pod(), failure.getValue()));
    pods.forEach(pod -> leaving.remove(pod.uid()));
    leavingByNode = null;
    if (lossesOfQueue.removeIf(uid -> !leaving.containsKey(uid)) && !isClosedToOtherQueues()) {
      retryExcluded();
    }
    failures.forEach((victim, failure) -> notify(each -> each.spared(this, victim, !failure.isEmpty())));
  }

  /** A preemptor in PostFilter keeps its room, and {@link Preemptors} has its backoff. */
  private void evictionFailed(PodInfo victim, String answer) {
    String cause = "a pod on node " + victim.nodeName() + " could not be evicted: " + answer;
    waitingWinners().stream().limit(1).filter(winner -> !followsUpstream()).forEach(
        winner -> handle.eventRecorder().event(winner, null,
            EventNote.warning("FailedEviction", "Evicting", cause, winner.schedulerName())));
    if (managedBy == ManagedBy.POD) {
      return;
    }
    if (leaving.values().stream().anyMatch(pod -> evicts(pod) && room.victims.hasLeft(pod)) && hasEvicted) {
      futility.reportInVain(cause);
    } else if (expires()) {
      room.winnerBrake.refused(waitingWinners(), cause);
    }
    abandon("pod " + victim.key() + " could not be evicted: " + answer);
  }

  boolean followsUpstream() {
    return managedBy == ManagedBy.POD && room.followsUpstream(request.placements().get(0).pod());
  }

  /** Reviews in a task of its own, because changes are reported while the queue or the cache is changing. */
  void reviewLater() {
    if (isOpen() && !reviewPosted) {
      reviewPosted = true;
      handle.schedulingExecutor().execute(this::review);
    }
  }

  private void review() {
    reviewPosted = false;
    for (Slot slot : slots()) {
      if (isOpen() && !slot.placement.standIn()) {
        review(slot, LivePods.latest(handle, slot.pod()));
      }
    }
    endIfEmpty();
    if (isOpen() && run.isOver() && managedBy != ManagedBy.PLUGIN && !followsUpstream() && !handle.planning().isClosed()) {
      wait.review(handle.timers().now());
    }
  }

  private void review(Slot slot, @Nullable PodInfo pod) {
    if (pod != null && (slot.isResize() ? !pod.terminating() && !ResizeEvaluation.isPending(pod) : !pod.nodeName().isEmpty())) {
      remove(slot, pod.nodeName());
    } else if (pod == null || pod.terminating()) {
      if (managedBy != ManagedBy.PLUGIN) { // a plan may give the room to another replacement
        room.brake.excuse(this);
        release(slot.pod(), "pod " + slot.pod().key() + " was deleted");
      }
    } else if (slot.attempted && isWaiting(slot)) {
      slot.attempted = false;
      if (slot.pinned && slot.wasAssumed && !handle.planning().isClosed()) {
        nominate(pod);
      } else if (managedBy == ManagedBy.POD && hasLostRoom(slot)) {
        abandon("pod " + pod.key() + (slot.isResize() ? " still has no room" : " has lost its nomination"));
      }
    }
  }

  /** Returns whether a preemptor's failed cycle has ended its claim on the room. A resize has no nomination that could show it. */
  private boolean hasLostRoom(Slot slot) {
    return slot.isResize() ? state() == State.FREE : !slot.placement.node().equals(handle.nominator().nominatedNode(slot.pod().uid()));
  }

  @Override
  public String toString() {
    return request + " (" + state() + ")";
  }
}
