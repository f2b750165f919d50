package io.berth.opsche.enforce.internal;

import static java.util.Objects.requireNonNull;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.JobState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.ReplacementGpus;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.snapshot.internal.StandIns;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.RoomControl;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The room that an active plan gives out: one slot for each placement and move. A placement's slot belongs to its pod from the start. The
 * vacant slots of a workload are its quota by node, and each goes to one replacement: a pod of the workload that is newer than the plan.
 *
 * <p>The paper lets any pod of the workload take a unit of the quota in Reserve, and returns it in Unreserve. Here each pod has one node,
 * so that it can be nominated and have devices held. It keeps its slot for a retry, and the slot is vacant again only if the pod is
 * deleted.
 */
final class Slots {
  private static final Logger LOG = LoggerFactory.getLogger(Slots.class);

  private final Handle handle;
  private final RoomControl room;
  private final WatchedJobs jobs;
  private final PodControllers controllers;
  private final RunControl run;
  private final ArrivalOrder order;
  private final Set<String> nodes;
  private final Plan plan;
  private final List<String> movedJobs;
  private final Set<String> sources = new HashSet<>();
  private final Set<String> gangs = new HashSet<>();
  private final Set<String> olderPods = new HashSet<>();
  private final Map<Step, Slot> byStep = new HashMap<>();
  private final Set<Step> spared = new HashSet<>();
  private final Set<Slot> unfinished = new LinkedHashSet<>();
  private final Map<String, Slot> byHolder = new LinkedHashMap<>();
  private final Map<String, List<Slot>> vacantByWorkload = new HashMap<>();
  private final List<Slot> toNominate = new ArrayList<>();
  private final ReplacementGpus replacementGpus;
  private @Nullable Reservation reservation;
  private boolean unrestricted;
  private boolean activated;

  Slots(Handle handle, Supplier<QueueRules> queueRules, RoomControl room, Plan plan, RunControl run) {
    this.handle = handle;
    this.room = room;
    this.jobs = WatchedJobs.of(handle);
    this.controllers = PodControllers.of(handle);
    this.run = run;
    this.order = new ArrivalOrder(plan);
    this.nodes = Set.copyOf(plan.nodes());
    this.plan = plan;
    replacementGpus = new ReplacementGpus(queueRules, plan);
    movedJobs = plan.moves().stream().map(step -> WatchedJobs.jobOf(step.pod().info())).filter(uid -> !uid.isEmpty()).toList();
    if (!movedJobs.isEmpty()) {
      jobs.watch();
    }
    plan.victims().forEach(step -> sources.add(step.from()));
    handle.podWaits().forEach(wait -> olderPods.add(wait.pod().uid()));
    for (Step step : plan.arrivals()) {
      Slot slot = new Slot(step);
      byStep.put(step, slot);
      unfinished.add(slot);
      Stream.ofNullable(step.pod().gang()).forEach(gangs::add);
      if (step.isPlacement()) {
        slot.holder = slot.planned();
        byHolder.put(slot.planned().uid(), slot);
      } else {
        vacate(slot);
      }
    }
  }

  /** Returns the plan as a request for room. A stand-in holds the room of each replacement until that exists. */
  RoomRequest.Builder request() {
    EvictionCause cause = plan.evictions().isEmpty() ? EvictionCause.PLAN_MOVE : EvictionCause.PLAN_EVICTION;
    RoomRequest.Builder request = RoomRequest.builder(SnapshotReader.PLUGIN, cause);
    unfinished.stream().filter(slot -> slot.step.isPlacement()).forEach(slot -> request.place(slot.planned(), slot.step.to()));
    unfinished.stream().filter(slot -> slot.step.isMove()).forEach(slot -> request.placeStandIn(standIn(slot), slot.step.to()));
    String purpose = plan.placements().isEmpty() ? "Evicted by a submitted plan: " : "Evicted to make room for pending pods: ";
    plan.victims().forEach(
        step -> request.evict(step.pod().info(), step.isMove() ? EvictionCause.PLAN_MOVE : EvictionCause.PLAN_EVICTION, purpose + step));
    return request;
  }

  private PodInfo standIn(Slot slot) {
    return StandIns.of(slot.step.pod().replacement(), handle);
  }

  void opened(Reservation opened) {
    reservation = opened;
  }

  Reservation reservation() {
    return requireNonNull(reservation);
  }

  /** Returns when the wait for replacements begins: at this time, or after the backoff of their Jobs. Ask again when the wait is over. */
  Instant afterBackoff(Instant start) {
    return jobs.afterBackoff(movedJobs, start);
  }

  /** Returns the moves that never got a replacement, although their workloads want one. One that was deleted again is not missed. */
  List<Step> withoutReplacement() {
    return unfinished.stream().filter(slot -> !slot.wasReplaced && slot.step.isMove()).map(slot -> slot.step)
        .filter(step -> isStillWanted(step.pod().info())).toList();
  }

  /** A controller that cannot be read wants its pod. */
  private boolean isStillWanted(PodInfo moved) {
    JobState job = jobs.state(WatchedJobs.jobOf(moved));
    PodControllers.Replica replica = controllers.replicaOf(moved);
    if (replica == null) {
      return job == null ? !jobs.isDeleted(WatchedJobs.jobOf(moved)) : job.missing() > 0;
    }
    Stream<PodInfo> placed = handle.planning().currentSnapshot().nodes().stream().flatMap(node -> node.pods().stream());
    return Stream.concat(placed, handle.podWaits().stream().map(PodWait::pod))
        .filter(pod -> !pod.terminating() && replica.equals(controllers.replicaOf(pod))).map(PodInfo::uid).distinct()
        .count() < controllers.wantedIn(replica, moved);
  }

  /**
   * Returns the selected pods that have yet to arrive and go before this pod, with their nodes. A replacement goes before any other pod of
   * no higher priority, and a planned pod before such a pod outside of the plan.
   */
  List<PodInfo> aheadOf(PodInfo pod, Predicate<PodInfo> selected) {
    Slot own = byHolder.get(pod.uid());
    return unfinished.stream()
        .filter(slot -> !slot.reserved && selected.test(slot.planned()) && slot.planned().priority() >= pod.priority())
        .filter(slot -> own == null || (own.step.isPlacement() && slot.step.isMove()))
        .filter(slot -> slot.holder == null || LivePods.isPending(handle, slot.holder))
        .map(slot -> roomHolder(slot).withNodeName(slot.step.to()))
        .toList();
  }

  /** Returns the victims that still exist. */
  List<PodInfo> remainingVictims() {
    return plan.victims().stream().filter(step -> !spared.contains(step))
        .flatMap(step -> Stream.ofNullable(LivePods.latest(handle, step.pod().info()))).toList();
  }

  /** Returns the plan without the victims that were spared, and with the nodes on which pods have started early. */
  Plan amendedPlan() {
    List<Step> steps = plan.steps().stream().filter(step -> !spared.contains(step)).map(step -> {
      Slot slot = byStep.get(step);
      String node = slot != null && slot.reserved ? slot.earlyNode : null;
      return node == null || node.equals(step.from()) ? step : new Step(step.pod(), node);
    }).toList();
    return steps.equals(plan.steps()) ? plan : Plan.of(steps).endedBy(plan.searchEnd());
  }

  /** Returns the slots whose pods are neither reserved nor bound, the vacant ones included. A deleted pending pod needs no room. */
  List<Slot> withoutNode() {
    return unfinished.stream().filter(slot -> !slot.reserved && (slot.holder == null || LivePods.isPending(handle, slot.holder))).toList();
  }

  /** Returns why a node can no longer take a pod that has yet to arrive there. A node that is not ready has a taint. */
  Optional<String> lostDestination() {
    Snapshot cluster = handle.planning().currentSnapshot();
    boolean comparisons = handle.featureGates().enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    for (Slot slot : withoutNode()) {
      NodeInfo node = cluster.node(slot.step.to());
      if (node == null || node.unschedulable()) {
        return Optional.of("node " + slot.step.to() + (node == null ? " was deleted" : " was cordoned"));
      }
      NodeTaint taint =
          slot.step.pod().replacement().tolerations().firstUntolerated(node.taints(), NodeTaint::preventsScheduling, comparisons);
      if (taint != null) {
        return Optional.of("node " + node.name() + " has got the taint " + taint);
      }
    }
    return Optional.empty();
  }

  /** Returns the pod or stand-in for which the room service holds the slot's room. */
  PodInfo roomHolder(Slot slot) {
    return slot.holder == null ? standIn(slot) : slot.holder;
  }

  /** Returns the node on which the pod may start early, or {@code null}. */
  @Nullable String earlyNodeOf(PodInfo pod) {
    Slot slot = byHolder.get(pod.uid());
    return slot == null ? null : slot.earlyNode;
  }

  /** Withdraws a pod's nomination until {@link #renewNominations}. Its room stays held against the pods outside of the plan. */
  void suspendNomination(Slot slot) {
    withdraw(slot);
    toNominate.add(slot);
  }

  /** Returns the number of pods that are bound to another node than the plan's. */
  long boundElsewhere() {
    return byHolder.values().stream().filter(slot -> {
      PodInfo pod = LivePods.latest(handle, slot.holder);
      return pod != null && !pod.nodeName().isEmpty() && !pod.nodeName().equals(slot.step.to());
    }).count();
  }

  /** Returns the victims that have not been evicted, and whose slots no pod has taken. */
  List<Step> victimsThatCanStay(Set<String> evictedUids) {
    return plan.victims().stream().filter(step -> !spared.contains(step) && !evictedUids.contains(step.pod().uid()) && !hasLeft(step))
        .filter(step -> Optional.ofNullable(byStep.get(step)).map(slot -> slot.holder).isEmpty()).toList();
  }

  private boolean hasLeft(Step victim) {
    PodInfo pod = LivePods.latest(handle, victim.pod().info());
    return pod == null || pod.terminating();
  }

  /** Calls off an eviction, and gives up the room of the replacement. */
  void spare(Step victim) {
    spared.add(victim);
    room.callOff(reservation(), victim.pod().info());
    Slot slot = byStep.get(victim);
    if (slot != null) {
      vacantByWorkload.values().forEach(vacant -> vacant.remove(slot));
      finish(slot);
      reservation().release(standIn(slot), "");
    }
  }

  boolean touches(String node) {
    return nodes.contains(node);
  }

  boolean decidesDevicesOn(String node) {
    return order.decidesDevicesOn(node);
  }

  /** Returns whether only the closing of its nodes keeps the plan's devices from the pod. Without DRAPreemption, no device is held. */
  boolean couldLoseDevicesTo(PodInfo pod) {
    return !handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION) && mayNeedDevices(pod)
        && unfinished.stream().anyMatch(slot -> !slot.reserved && !slot.step.pod().devices().demands().isEmpty());
  }

  private static boolean mayNeedDevices(PodInfo pod) {
    return Stream.ofNullable(pod.pod().getSpec().getResourceClaims()).anyMatch(claims -> !claims.isEmpty())
        || pod.resources().incoming().names().stream().anyMatch(ResourceName::isDraExtended);
  }

  /** Returns whether the plan places members of this pod's gang. */
  boolean isBesideCore(PodInfo pod) {
    PodGroupState group = gangs.isEmpty() ? null : handle.podGroups().of(pod);
    return group != null && gangs.contains(group.root().toString());
  }

  /** Returns whether the step must wait. A replacement whose node has no victims starts at once, to keep its outage short. */
  boolean mustWait(Step step) {
    return order.mustWait(step)
        || (!activated && (step.isPlacement() || sources.contains(step.to()) || order.decidesDevicesOn(step.to())));
  }

  /** Wakes the planned pods. Where pods take turns, the devices of their nominations are given up: they were chosen in another order. */
  void activate() {
    activated = true;
    byHolder.values().stream().filter(slot -> order.decidesDevicesOn(slot.step.to())).toList().forEach(this::withdraw);
    handle.activator().activate(waitingPods());
  }

  private void endTurn(Slot slot) {
    for (Step next : order.pass(slot.step)) {
      unfinished.stream().filter(each -> each.step.equals(next)).findFirst().map(each -> each.holder).ifPresent(handle::activate);
    }
  }

  private void finish(Slot slot) {
    unfinished.remove(slot);
    endTurn(slot);
  }

  /** Returns the step that places the pod, giving a replacement a vacant slot; {@code null} if the pod is outside of the plan. */
  @Nullable Step assign(PodInfo pod) {
    Slot slot = byHolder.get(pod.uid());
    if (slot != null) {
      replacementGpus.restrict(slot.step, pod); // its claims may be created after it has taken the slot
      return slot.step;
    }
    List<Slot> vacant = olderPods.contains(pod.uid()) ? null : vacantByWorkload.get(ControllerRef.keyOf(pod));
    if (vacant == null || vacant.isEmpty() || !LivePods.isPending(handle, pod) || hasOtherRoom(pod)) {
      return null;
    }
    Slot best = Collections.max(vacant, Comparator.comparingInt(each -> likeness(each, pod)));
    if (hasStableName(pod) && !best.planned().name().equals(pod.name())) {
      return null;
    }
    vacant.remove(best);
    give(best, pod);
    run.execute(this::renewNominations);
    return best.step;
  }

  private boolean hasOtherRoom(PodInfo pod) {
    return handle.room().reservationOf(pod) != null;
  }

  /** A slot whose pod still runs comes last among equals, so that its eviction can be called off. */
  private int likeness(Slot slot, PodInfo pod) {
    PodInfo planned = slot.planned();
    return (planned.name().equals(pod.name()) ? 4 : 0) + (planned.resources().incoming().equals(pod.resources().incoming()) ? 2 : 0)
        + (hasLeft(slot.step) ? 1 : 0);
  }

  /** A StatefulSet's pods have their own volumes, so one cannot stand in for another. */
  private static boolean hasStableName(PodInfo pod) {
    return String.valueOf(ControllerRef.keyOf(pod)).startsWith("StatefulSet/");
  }

  private void give(Slot slot, PodInfo pod) {
    replacementGpus.restrict(slot.step, pod);
    reservation().handOver(standIn(slot), pod, false);
    slot.holder = pod;
    slot.wasReplaced = true;
    byHolder.put(pod.uid(), slot);
    toNominate.add(slot);
  }

  /** Offers the slot to replacements. A standalone pod has none, so its slot is finished. */
  private void vacate(Slot slot) {
    String workload = ControllerRef.keyOf(slot.planned());
    if (slot.holder != null) {
      if (workload != null) {
        reservation().handOver(slot.holder, standIn(slot), true);
      }
      byHolder.values().remove(slot);
      slot.holder = null;
      slot.earlyNode = null;
      slot.wasReplaced &= hasLeft(slot.step); // a victim that still runs is yet to be replaced
    }
    if (workload == null) {
      finish(slot);
    } else {
      vacantByWorkload.computeIfAbsent(workload, key -> new ArrayList<>()).add(slot);
    }
  }

  void setReserved(PodInfo pod, boolean reserved) {
    Slot slot = byHolder.get(pod.uid());
    if (slot != null) {
      slot.reserved = reserved;
      endTurn(slot);
    }
  }

  /** Returns whether plugins are running for a nomination or a trial of this plan, which must not reject its own pods then. */
  boolean isUnrestricted() {
    return unrestricted;
  }

  <T> T unrestricted(Supplier<T> task) {
    unrestricted = true;
    try {
      return task.get();
    } finally {
      unrestricted = false;
    }
  }

  /** Nominates the new holders, highest priority first so that each sees the devices held for the others. Returns the first failure. */
  private Status nominate() {
    List<Slot> due = toNominate.stream().distinct()
        .sorted(Comparator.comparingInt((Slot slot) -> slot.planned().priority()).reversed()).toList();
    toNominate.clear();
    return unrestricted(() -> due.stream().map(this::nominate).filter(status -> !status.isSuccess()).findFirst().orElse(Status.SUCCESS));
  }

  private Status nominate(Slot slot) {
    PodInfo pod = LivePods.latest(handle, slot.holder);
    if (pod == null || slot.reserved || !LivePods.isPending(handle, pod) || (activated && order.decidesDevicesOn(slot.step.to()))) {
      return Status.SUCCESS;
    }
    replacementGpus.restrict(slot.step, pod);
    return reservation().nominate(pod);
  }

  /** Nominates the new holders, and those whose nominations were suspended. */
  void renewNominations() {
    Status status = nominate();
    if (!status.isSuccess()) {
      LOG.warn("a pod is planned without a nomination: {}", status.message());
    }
  }

  /**
   * Withdraws the nominations of the other pods planned for this pod's node, and retries the pod. Filter counts nominated pods on one node
   * only, so pods with a spread constraint would otherwise block each other. The node stays closed to pods outside of the plan.
   */
  void clearWayFor(PodInfo pod) {
    Slot own = byHolder.get(pod.uid());
    if (own == null || mustWait(own.step)) {
      return;
    }
    boolean retried = false;
    for (PodInfo nominated : handle.nominator().nominatedPodsForNode(own.step.to())) {
      Slot other = byHolder.get(nominated.uid());
      if (other != null && !other.equals(own)) {
        withdraw(other);
        retried = true;
      }
    }
    if (retried) {
      handle.activate(pod);
    } else if (!order.decidesDevicesOn(own.step.to())) {
      endTurn(own); // an obstacle on this node must not stall the pods of other nodes
    }
  }

  /** Returns the holders that have no node yet, in the plan's order. */
  private List<PodInfo> waitingPods() {
    return unfinished.stream()
        .filter(slot -> !slot.reserved)
        .flatMap(slot -> Stream.ofNullable(LivePods.latest(handle, slot.holder)))
        .toList();
  }

  /**
   * Brings the slots up to date and returns the steps that are still open.
   *
   * @param awaitsReplacements whether a vacant slot counts although its workload has no pod for it
   */
  List<Step> unfinished(boolean awaitsReplacements) {
    for (Slot slot : List.copyOf(unfinished)) {
      if (slot.holder != null && !LivePods.isPending(handle, slot.holder)) {
        settle(slot);
      }
    }
    Set<String> expected = unfinished.stream().anyMatch(slot -> slot.holder == null) ? offerVacantSlots() : Set.of();
    List<Step> open = new ArrayList<>();
    for (Slot slot : unfinished) {
      if (slot.holder != null || awaitsReplacements || expected.contains(ControllerRef.keyOf(slot.planned()))) {
        open.add(slot.step);
      } else {
        endTurn(slot);
      }
    }
    return open;
  }

  private void settle(Slot slot) {
    PodInfo pod = LivePods.latest(handle, slot.holder);
    if (slot.reserved || (pod != null && !pod.nodeName().isEmpty())) {
      finish(slot);
    } else {
      vacate(slot);
    }
  }

  /** Gives vacant slots to replacements that already wait. Returns the workloads of new pods that other plugins still hold back. */
  private Set<String> offerVacantSlots() {
    Set<String> held = new HashSet<>();
    for (PodWait wait : handle.podWaits()) {
      PodInfo pod = wait.pod();
      if (olderPods.contains(pod.uid()) || byHolder.containsKey(pod.uid()) || !pod.nodeName().isEmpty() || Pods.isProtected(pod)) {
        continue;
      }
      if (pod.schedulingGates().isEmpty() && assign(pod) != null) {
        handle.activate(pod);
      } else if (wait.isHeld() && !wait.isHeldBy(SnapshotReader.PLUGIN)) {
        held.add(ControllerRef.keyOf(pod));
      }
    }
    return held;
  }

  /** Gives up the room that is left, and wakes the planned pods. */
  void release(String reason) {
    reservation().abandon(reason);
    handle.activator().activate(waitingPods());
  }

  private void withdraw(Slot slot) {
    if (slot.holder != null) {
      reservation().withdrawNomination(slot.holder);
    }
  }
}
