package io.berth.dynamicresources.internal.nomination;

import static java.util.Objects.requireNonNull;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.allocator.TakenDevices;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.GangMembers;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.PodDemand;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.dynamicresources.internal.allocator.ClaimDevices;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.services.internal.base.RefusedNomination;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.RoomRetries;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of a claim nomination, as drawn in the package's documentation. For the scheduler's thread.
 *
 * <p>A nominated pod has a <em>hold</em>: the devices that it will get once its victims' claims are released. The hold passes these steps:
 *
 * <ol>
 *   <li>{@link #prepareNomination} chooses the devices, and records the victims' claims that the pod will wait for.
 *   <li>{@link #addNomination} puts the hold in force. While those claims settle, {@link #podEligibleToPreempt} forbids further victims.
 *   <li>The devices are chosen again if the choice is outdated: another pod has taken them, the pod asks for more, or one of its claims
 *       loses its allocation. See {@link #renewHold(PodInfo, Supplier)} and its callers.
 *   <li>{@link #removeNomination} ends the hold. If the pod was assumed, {@link #reserveEnded} wakes the pods that were kept out.
 * </ol>
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/nominationextensions.go and victimextensions.go, v1.38.0-rc.0.
 */
final class NominationLifecycle implements DevicePreemption.Lifecycle, BuiltInPlugin {

  private static final int CLAIMS_IN_MESSAGE = 3;
  private static final Duration SEARCH_LIMIT = Duration.ofSeconds(1);

  private final Handle handle;
  private final RoomControl room;
  private final RoomRetries retries;
  private final HeldRoom held;
  private final DeviceState devices;
  private final NominatedDevices holds;
  private final WideHolds wide;
  private final VictimClaims victimClaims;
  private final DeviceSimulator simulator;
  private final PendingReleases releases;
  private final WakeUps wakeUps;
  /** Holds between the pod's assumption and the end of Reserve, by pod UID. Empty between two tasks. */
  private final Map<String, ClaimNomination> reserving = new LinkedHashMap<>();

  NominationLifecycle(Handle handle, RoomControl room, RoomRetries retries, HeldRoom held, DeviceState devices, NominatedDevices holds,
      WideHolds wide, VictimClaims victimClaims, DeviceSimulator simulator, PendingReleases releases, WakeUps wakeUps) {
    this.handle = handle;
    this.room = room;
    this.retries = retries;
    this.held = held;
    this.devices = devices;
    this.holds = holds;
    this.wide = wide;
    this.victimClaims = victimClaims;
    this.simulator = simulator;
    this.releases = releases;
    this.wakeUps = wakeUps;
  }

  @Override
  public String name() {
    return PluginName.DYNAMIC_RESOURCES;
  }

  @Override
  public @Nullable Object prepareNomination(CycleState cycle, PodInfo pod, String nodeName, List<PodInfo> victims) {
    Simulation start = cycle.find(Simulation.KEY);
    NodeInfo node = handle.snapshot().node(nodeName);

    // 1. Find all victims. Those that an earlier scheduler has evicted before their binding show in no request.
    List<PodInfo> unbound = start != null && node != null && isResumed(pod) ? unboundVictims(start, pod, node, victims) : List.of();
    List<PodInfo> leaving = Stream.concat(victims.stream(), unbound.stream()).toList();
    boolean preemptsInCycle = !victims.isEmpty() && !room.isManaged(pod) && !isResumed(pod);

    // 2. Choose the devices. A new request must not count on those that another winner is going to take.
    if (room.isOpeningFor(pod)) {
      renewOtherHolds(pod, nodeName);
    }
    Prepared prepared = computeHold(start, pod, node, leaving);

    // 3. Without devices, evictions would be in vain. Any other nomination costs nothing more, and stays.
    boolean isAboutToEvict = room.isOpeningFor(pod) || preemptsInCycle;
    if (prepared.lacksDevices() && isAboutToEvict && !isLeftToOrderOfPlan(requireNonNull(prepared.hold))) {
      return new RefusedNomination(
          "no devices can be held for pod " + pod.key() + " on node " + nodeName + ", so no pod is evicted for it");
    }

    // 4. Record the victims' claims already here: an unbound victim is unreserved before its eviction is reported.
    List<ClaimInfo> own = devices.release().namedBy(pod).toList();
    recordClaims(leaving, nodeName, pod.uid(), claim -> !own.contains(claim), prepared.released);
    for (PodInfo victim : unbound) {
      devices.release().heldBy(victim).forEach(claim -> releases.scheduleIfSettling(victim, nodeName, claim.uid(), true));
    }
    return prepared.hold == null ? null : prepared;
  }

  /**
   * Returns whether a plan puts pods with other claims on the node. They may fit only in the plan's order, which is not that of their
   * nominations. The {@link DeviceSimulator} then keeps all devices of the node for the plan.
   */
  private boolean isLeftToOrderOfPlan(ClaimNomination hold) {
    Reservation request = handle.room().reservationOf(hold.pod());
    if (request == null || !request.request().cause().isPlan()) {
      return false;
    }
    return request.placements().stream().flatMap(sibling -> Stream.ofNullable(holds.find(sibling.pod().uid(), hold.node())))
        .anyMatch(other -> NominatedDevices.hasDevices(other) && !specsOf(other).equals(specsOf(hold)));
  }

  private static List<ResourceClaimSpec> specsOf(ClaimNomination hold) {
    return hold.claims().stream().map(claim -> claim.claim().getSpec()).toList();
  }

  /**
   * Brings the holds of the node's other winners up to date, before a new request or another pod counts on the remaining devices.
   *
   * <p>For example, GPUs 1 and 2 are held for a preemptor, and a higher priority takes GPU 1. The preemptor will take GPU 3 instead, so a plan
   * must not count on that one.
   */
  private void renewOtherHolds(PodInfo winner, String node) {
    for (PodInfo other : handle.nominator().nominatedPodsForNode(node)) {
      ClaimNomination hold = holds.find(other.uid(), node);
      if (hold != null && !other.uid().equals(winner.uid()) && !wide.areSiblings(other, winner) && isOutdated(hold)) {
        renewHold(hold);
      }
    }
  }

  /** Returns whether a held device will not be free when the node's settling claims are released. */
  private boolean isOutdated(ClaimNomination hold) {
    NodeInfo node = handle.snapshot().node(hold.node());
    AllocatedState later = devices.allocated();
    for (String claim : victimClaims.settling(hold.node())) {
      later = later.without(requireNonNull(devices.claims().booked(claim)).taken());
    }
    return node != null && hold.allocated() != null && !(newSearch().again(node, later, hold.allocated()).outcome() instanceof Allocated);
  }

  private DeviceSearch newSearch() {
    return new DeviceSearch(devices.allocator(), devices.pools(), handle.timers(), SEARCH_LIMIT);
  }

  private boolean isResumed(PodInfo pod) {
    Reservation reservation = handle.room().reservationOf(pod);
    return reservation != null && reservation.request().isResumed();
  }

  /**
   * Returns the pods whose binding an earlier scheduler has left unfinished, as far as a resumed preemptor needs their devices. Such a victim
   * is evicted in memory, so the cluster shows only a pending pod with a nomination and an allocated claim.
   */
  private List<PodInfo> unboundVictims(Simulation start, PodInfo pod, NodeInfo node, List<PodInfo> victims) {
    VictimRules rules = handle.room().victimRules(EvictionCause.PREEMPTION, pod);
    List<PodInfo> candidates = handle.nominator().nominatedPodsForNode(node.name()).stream().map(other -> other.withNodeName(node.name()))
        .filter(other -> !devices.release().heldBy(other).isEmpty() && mayPreempt(pod, other, node, rules))
        .sorted(Comparator.comparing(rules::rankOf, VictimRank.MOST_IMPORTANT_FIRST.reversed())).toList();
    // Take as few as are needed, the least important first.
    for (int count = 0; count <= candidates.size(); count++) {
      List<PodInfo> taken = candidates.subList(0, count);
      if (NominatedDevices.hasDevices(computeHold(start, pod, node, Stream.concat(victims.stream(), taken.stream()).toList()).hold)) {
        return taken;
      }
    }
    return List.of();
  }

  private static boolean mayPreempt(PodInfo pod, PodInfo other, NodeInfo node, VictimRules rules) {
    return rules.rankOf(other).priority() < rules.rankOf(pod).priority() && !pod.neverPreempts()
        && rules.mayEvict(other, node) instanceof PreemptionEligibility.Eligible;
  }

  /**
   * A hold, and the UIDs of the victims' claims whose devices it counts as free.
   *
   * @param joined the new holds of the other members on the node, if the pod has found its devices together with theirs
   */
  private record Prepared(@Nullable ClaimNomination hold, Set<String> released, List<ClaimNomination> joined) {
    Prepared(@Nullable ClaimNomination hold, Set<String> released) {
      this(hold, released, List.of());
    }

    boolean lacksDevices() {
      return hold != null && !hold.claims().isEmpty() && hold.allocated() == null;
    }
  }

  /** Chooses the devices that the pod gets on the node once the victims have gone. It makes up to three searches, and changes nothing. */
  private Prepared computeHold(@Nullable Simulation start, PodInfo pod, @Nullable NodeInfo node, List<PodInfo> victims) {
    if (start == null || node == null || !devices.release().takesPart(pod)) {
      return new Prepared(null, Set.of());
    }
    List<PodInfo> onAnyNode = wide.victimsOf(pod);
    List<ClaimInfo> lapsing =
        start.demand().claims().stream().filter(claim -> claim.isAllocated() && lapses(claim, leavingFor(pod, victims))).toList();
    List<ClaimInfo> claims = claimsThatNeedDevices(start.demand(), pod, node, lapsing);
    List<ClaimToAllocate> wanting = claims.stream().map(claim -> claim.toAllocate(devices.allocator())).toList();
    List<PodInfo> nominated =
        handle.nominator().nominatedPodsForNode(node.name()).stream().filter(other -> handle.room().isHeldAgainst(other, pod)).toList();
    if (claims.isEmpty()) {
      return new Prepared(new ClaimNomination(pod, node.name(), claims, null), Set.of());
    }

    // Devices of several nodes are chosen as in the trial that has found the victims: without the victims on all nodes, and beside the
    // holds of the earlier siblings.
    Simulation freed = simulator.without(Stream.concat(victims.stream(), onAnyNode.stream()).toList(), searching(start), node.name());
    simulator.releaseNonLocalClaims(freed, onAnyNode, node.name());
    lapsing.forEach(claim -> freed.setReleased(claim.uid(), requireNonNull(claim.allocation()).taken(), true));
    wide.ofSiblings(pod).forEach(freed::take);

    // 1. A preemption counts only on claims whose devices all belong to the node.
    Allocated found = simulator.allocateBeside(nominated, freed, pod, node, wanting);

    // 2. The trial of a reclaim, a plan or a gang frees every claim, such as one with a device that has failed and is no longer
    // published. So the others are freed too if the pod needs them.
    if (found == null && simulator.releaseNonLocalClaims(freed, victims, node.name())) {
      found = simulator.allocateBeside(nominated, freed, pod, node, wanting);
    }

    // 3. The earlier members of a gang may have got devices that leave none for this one.
    var hold = new ClaimNomination(pod, node.name(), claims, found);
    return found == null ? joinMembers(hold, nominated, freed, node) : new Prepared(hold, freed.releasedClaims());
  }

  /** Returns the pod's claims that have no allocation or will lose it, unless a sibling holds devices for them already. */
  private List<ClaimInfo> claimsThatNeedDevices(PodDemand demand, PodInfo pod, NodeInfo node, List<ClaimInfo> lapsing) {
    ClaimInfo forExtendedResources = demand.extendedResourcesOn().apply(node);
    Stream<ClaimInfo> named = demand.claims().stream().filter(claim -> !claim.isAllocated() || lapsing.contains(claim))
        .filter(claim -> holds.holders(claim.uid()).noneMatch(holder -> wide.areSiblings(holder, pod)));
    return Stream.concat(named, Stream.ofNullable(forExtendedResources)).toList();
  }

  /**
   * Searches the devices of a member together with those that are held for the other members of its gang on the node, as the trial did that
   * has chosen the victims. Returns the hold as it is if that finds none.
   */
  private Prepared joinMembers(ClaimNomination lacking, List<PodInfo> nominated, Simulation freed, NodeInfo node) {
    PodInfo pod = lacking.pod();
    List<ClaimNomination> members = nominated.stream()
        .filter(other -> wide.areSiblings(other, pod) && GangMembers.startTogether(handle.podGroups(), pod, other))
        .map(other -> holds.find(other.uid(), node.name())).filter(NominatedDevices::hasDevices).toList();
    if (members.isEmpty()) {
      return new Prepared(lacking, Set.of());
    }

    // Give back what the members hold, except what a member on another node relies on, and search for all the rest at once.
    Map<String, ClaimDevices> byClaim = sharedWithOtherNodes(members, pod, node.name());
    members.forEach(member -> giveBack(member, byClaim.keySet(), freed));
    List<ClaimNomination> all = Stream.concat(members.stream(), Stream.of(lacking)).toList();
    List<ClaimInfo> anew = all.stream().flatMap(member -> member.claims().stream()).filter(it -> !byClaim.containsKey(it.uid())).toList();
    List<PodInfo> others =
        nominated.stream().filter(other -> members.stream().noneMatch(it -> it.pod().uid().equals(other.uid()))).toList();
    Allocated found =
        simulator.allocateBeside(others, freed, pod, node, anew.stream().map(claim -> claim.toAllocate(devices.allocator())).toList());
    if (found == null) {
      return new Prepared(lacking, Set.of());
    }

    // Divide the result into one hold for each member. That of the pod comes last.
    ClaimDevices.of(found).forEach(result -> byClaim.put(anew.get(result.index()).uid(), result));
    List<ClaimNomination> renewed = new ArrayList<>();
    for (ClaimNomination member : all) {
      Allocated own = ClaimDevices.combine(member.claims().stream().map(claim -> requireNonNull(byClaim.get(claim.uid()))).toList());
      renewed.add(new ClaimNomination(member.pod(), member.node(), member.claims(), own));
    }
    return new Prepared(renewed.get(members.size()), freed.releasedClaims(), renewed.subList(0, members.size()));
  }

  /** Returns, by the UID of their claim, the held devices that a nominated member on another node uses too. It might not reach others. */
  private Map<String, ClaimDevices> sharedWithOtherNodes(List<ClaimNomination> members, PodInfo pod, String node) {
    Set<String> usedElsewhere = requireNonNull(handle.room().reservationOf(pod)).placements().stream()
        .filter(sibling -> !sibling.node().equals(node) && hasHold(sibling.pod()))
        .flatMap(sibling -> devices.release().namedBy(sibling.pod())).map(ClaimInfo::uid).collect(Collectors.toSet());
    Map<String, ClaimDevices> shared = new HashMap<>();
    for (ClaimNomination member : members) {
      for (ClaimDevices held : ClaimDevices.of(requireNonNull(member.allocated()))) {
        String claim = member.claims().get(held.index()).uid();
        if (usedElsewhere.contains(claim) && WideHold.isWide(member.taken().get(held.index()), devices.pools())) {
          shared.put(claim, held);
        }
      }
    }
    return shared;
  }

  /** Frees the devices of several nodes that are held for a member, unless they are kept, and those that its claims have until they lapse. */
  private void giveBack(ClaimNomination member, Set<String> keptClaims, Simulation freed) {
    for (int i = 0; i < member.claims().size(); i++) {
      ClaimInfo claim = member.claims().get(i);
      if (!keptClaims.contains(claim.uid()) && WideHold.isWide(member.taken().get(i), devices.pools())) {
        freed.giveBack(member.taken().get(i));
      }
      ClaimAllocation lapsing = freed.demand().booked().get(claim.uid());
      if (claim.isAllocated() && lapsing != null) {
        freed.setReleased(claim.uid(), lapsing.taken(), true);
      }
    }
  }

  private List<PodInfo> leavingFor(PodInfo pod, List<PodInfo> onItsNode) {
    return room.isManaged(pod) ? room.leavingFor(requireNonNull(room.reservationOf(pod))) : onItsNode;
  }

  /** Returns whether an allocated claim of the preemptor will be deallocated, because all pods that use it are leaving or gone. */
  private boolean lapses(ClaimInfo claim, List<PodInfo> victims) {
    return claim.isAllocated() && !claim.reservedFor().isEmpty() && claim.reservedFor().stream()
        .allMatch(consumer -> ClaimInfo.isPod(consumer) && isLeavingOrGone(devices.release().known(claim, consumer), victims));
  }

  private boolean isLeavingOrGone(@Nullable PodInfo user, List<PodInfo> victims) {
    return user == null || handle.room().isLeaving(user) || victims.stream().anyMatch(victim -> victim.uid().equals(user.uid()));
  }

  /**
   * Returns whether the pod must wait for the allocation that is held for a claim which has none, or {@link #lapses}. Another pod would keep the
   * old one alive, or make one elsewhere, where the holder may not fit. The first rule that applies decides.
   */
  boolean isHeldAnew(ClaimInfo claim, PodInfo pod) {
    // 1. There is nothing to wait for if no allocation is held, or the present one lasts.
    List<PodInfo> holders = holds.holdersOfNextAllocation(claim);
    if (holders.isEmpty() || (claim.isAllocated() && !lapses(claim, List.of()))) {
      return false;
    }

    // 2. A holder of higher priority chooses the claim's node, even if the pod has a hold of its own.
    if (holders.stream().anyMatch(holder -> outranks(holder, pod))) {
      return true;
    }

    // 3. The holder and its siblings wait only once the claim's users are gone. They would race the claim controller, and could lose
    // their hold.
    if (holders.stream().anyMatch(holder -> holder.uid().equals(pod.uid()) || wide.areSiblings(holder, pod))) {
      return claim.isAllocated() && claim.reservedFor().stream().allMatch(consumer -> devices.release().known(claim, consumer) == null);
    }

    // 4. Two pods with holds of their own must not wait for each other.
    if (!claim.isAllocated() && hasHold(pod)) {
      return false;
    }

    // 5. Any other pod waits for the holders whose room is held against it. The end of a lower nomination would not wake it by itself.
    List<PodInfo> ahead = holders.stream().filter(holder -> handle.room().isHeldAgainst(holder, pod)).toList();
    ahead.stream().filter(holder -> holder.priority() < pod.priority()).forEach(holder -> retries.retryAfter(holder, pod));
    return !ahead.isEmpty();
  }

  private boolean outranks(PodInfo holder, PodInfo pod) {
    return holder.priority() > pod.priority() && !wide.areSiblings(holder, pod) && !handle.room().isHeldAgainst(pod, holder);
  }

  private boolean hasHold(PodInfo pod) {
    String node = handle.nominator().nominatedNode(pod.uid());
    return node != null && holds.find(pod.uid(), node) != null;
  }

  /** A pod whose claims are all allocated has no search in its cycle, but needs one for a claim that {@link #lapses}. */
  private Simulation searching(Simulation start) {
    PodDemand demand = start.demand();
    return demand.search() != null ? start
        : new Simulation(new PodDemand(demand.claims(), demand.extendedResourceClaim(), demand.extendedResourcesOn(), demand.wanting(),
            newSearch(), demand.allocated(), demand.booked()));
  }

  /** Holds devices for a greater demand of a nominated pod. The earlier hold stays if its node cannot meet that demand. */
  void renewHold(PodInfo pod, Supplier<PodDemand> demand) {
    String node = handle.nominator().nominatedNode(pod.uid());
    if (node == null || holds.find(pod.uid(), node) == null) {
      return;
    }
    NodeInfo info = handle.snapshot().node(node);
    List<PodInfo> leaving = room.leavingFor(pod).stream().filter(other -> other.nodeName().equals(node) && !isBack(other, info)).toList();
    Prepared prepared = computeHold(new Simulation(demand.get()), pod, info, leaving);
    // A preemptor that has taken the pod's devices leaves those of its own victims. Only a managed winner cannot search for them itself.
    if (prepared.lacksDevices() && info != null && room.isManaged(pod)) {
      List<PodInfo> all = Stream.concat(leaving.stream(), info.pods().stream().filter(room::isVictim)).toList();
      prepared = computeHold(new Simulation(demand.get()), pod, info, all);
    }
    if (NominatedDevices.hasDevices(prepared.hold)) {
      addNomination(pod, node, prepared);
    }
  }

  /** Returns whether a former victim is on the node and stays there, so that its devices will not come free. */
  private boolean isBack(PodInfo victim, @Nullable NodeInfo node) {
    return node != null && node.pod(victim.uid()) != null && !room.isVictim(victim);
  }

  private void renewHold(ClaimNomination hold) {
    List<ClaimInfo> named = devices.release().namedBy(hold.pod()).toList();
    ClaimInfo extended = hold.claims().stream().filter(ClaimRelease::isUnwritten).findAny().orElse(null);
    renewHold(hold.pod(),
        () -> new PodDemand(named, extended, any -> extended, List.of(), null, besideWideHolds(hold.pod()), devices.claims().booked()));
  }

  private AllocatedState besideWideHolds(PodInfo pod) {
    AllocatedState state = devices.allocated();
    for (TakenDevices held : wide.against(pod).stream().flatMap(hold -> hold.devices().values().stream()).toList()) {
      state = state.withHeld(held);
    }
    return state;
  }

  /** Records the included claims that the evictions free on the node, or that a hold counts on. */
  private void recordClaims(List<PodInfo> victims, String node, String preemptorUid, Predicate<ClaimInfo> included, Set<String> countedOn) {
    Set<String> evicted = victims.stream().filter(devices.release()::takesPart).map(PodInfo::uid).collect(Collectors.toSet());
    for (PodInfo victim : victims) {
      for (ClaimInfo claim : devices.release().heldBy(victim)) {
        ClaimAllocation booked = devices.claims().booked(claim.uid());
        if (booked != null && included.test(claim)
            && (countedOn.contains(claim.uid()) || devices.release().isFreed(claim, booked, node, evicted, devices.pools()))) {
          // Consumers that are terminating now cannot be looked up once they are gone.
          Set<String> leaving = new HashSet<>(evicted);
          claim.reservedFor().forEach(consumer -> leaving.add(consumer.getUid()));
          victimClaims.add(node, claim.uid(), leaving, preemptorUid);
        }
      }
    }
  }

  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    if (data instanceof Prepared prepared && prepared.hold != null) {
      prepared.joined.forEach(member -> put(member, prepared.released));
      put(prepared.hold, prepared.released);
    } else {
      removeNomination(pod, nodeName, NominationLoss.REPLACED);
    }
  }

  private void put(ClaimNomination hold, Set<String> released) {
    ClaimNomination replaced = holds.put(hold);
    wide.add(hold, released);
    if (replaced != null) {
      wakeUps.holdEnded(replaced, hold.taken());
    }
  }

  /** Covers evictions without a nomination, such as those for a resize. A claim that a nominated pod names is not waited for. */
  @Override
  public void assumeVictim(PodInfo victim) {
    String node = victim.nodeName();
    if (!devices.release().mayHoldClaims(victim) || isPendingAgain(victim)) {
      return;
    }
    List<ClaimInfo> kept = handle.nominator().nominatedPodsForNode(node).stream().flatMap(devices.release()::namedBy).toList();
    recordClaims(List.of(victim), node, victim.uid(), claim -> !victimClaims.isSettling(node, claim.uid()) && !kept.contains(claim),
        Set.of());
    if (!Collections.disjoint(kept, devices.release().heldBy(victim))) {
      handle.nominator().nominatedPodsForNode(node).forEach(pod -> holdLapsingClaims(pod, node));
    }
  }

  /** Returns whether the victim was taken back before its binding. {@link #prepareNomination} has recorded its claims in time. */
  private boolean isPendingAgain(PodInfo victim) {
    return handle.pod(victim.key()) != null && !devices.release().isBound(victim);
  }

  /** Renews the hold of a pod that counts on a claim whose last user is now evicted for another pod. */
  private void holdLapsingClaims(PodInfo pod, String node) {
    ClaimNomination hold = holds.find(pod.uid(), node);
    List<ClaimInfo> named = devices.release().namedBy(pod).toList();
    if (hold != null && named.stream().anyMatch(claim -> lapses(claim, List.of()) && hasNoHolder(claim))) {
      renewHold(hold);
    }
  }

  private boolean hasNoHolder(ClaimInfo claim) {
    return holds.holders(claim.uid()).findAny().isEmpty();
  }

  /**
   * Renews the hold of a winner that has counted on the allocation which its claim has just lost. For example, its binding fails after the
   * claim was written, and the claim controller frees the devices. Without a new hold, any pod could take them in the winner's backoff.
   */
  void claimChanged(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    if (before == null || !before.isAllocated() || (after != null && after.isAllocated())) {
      return;
    }
    for (ClaimNomination hold : holdsWithinReachOf(requireNonNull(before.allocation()))) {
      if (room.isManaged(hold.pod()) && isClaimOf(hold.pod(), before) && hasNoHolder(before)) {
        renewHold(hold);
      }
    }
  }

  private List<ClaimNomination> holdsWithinReachOf(ClaimAllocation allocation) {
    Set<String> nodes = allocation.taken().ids().stream().findFirst().map(id -> devices.pools().nodesOf(id.poolId())).orElse(Set.of());
    if (nodes.size() != 1) {
      return holds.all();
    }
    String node = nodes.iterator().next();
    return handle.nominator().nominatedPodsForNode(node).stream().flatMap(pod -> Stream.ofNullable(holds.find(pod.uid(), node))).toList();
  }

  /** A pod owns its claim for extended resources, but does not name it. */
  private boolean isClaimOf(PodInfo pod, ClaimInfo claim) {
    return ClaimRelease.isForExtendedResources(claim) ? OwnerReferences.isControlledBy(claim.claim(), pod.pod())
        : devices.release().namedBy(pod).anyMatch(named -> named.uid().equals(claim.uid()));
  }

  @Override
  public void forgetVictims(PodInfo preemptor, String nodeName, List<PodInfo> victims) {
    for (PodInfo victim : victims) {
      devices.release().heldBy(victim).forEach(claim -> victimClaims.cancel(nodeName, claim.uid(), preemptor.uid()));
    }
  }

  @Override
  public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
    List<String> settling = victimClaims.settling(nominatedNodeName).stream()
        .filter(uid -> !(isKeptByHangingPod(uid) && room.avoidsHangingPods(pod))).toList();
    if (settling.isEmpty() || !holds.needsDevices(pod, nominatedNodeName, devices.release())) {
      return PreemptionEligibility.ELIGIBLE;
    }
    String names = settling.stream().map(this::claimName).sorted().limit(CLAIMS_IN_MESSAGE).collect(Collectors.joining(", "));
    String more = settling.size() > CLAIMS_IN_MESSAGE ? " and " + (settling.size() - CLAIMS_IN_MESSAGE) + " more" : "";
    return PreemptionEligibility.notEligible(
        "not eligible while ResourceClaims of preempted pods on the nominated node are being deallocated: " + names + more + ".");
  }

  @Override
  public List<String> unreleased(PodInfo victim) {
    return victimClaims.settlingOf(victim.nodeName(), victim.uid()).stream().map(uid -> "claim " + claimName(uid)).toList();
  }

  private boolean isKeptByHangingPod(String claimUid) {
    ClaimInfo claim = devices.claims().byUid(claimUid);
    return claim != null && claim.reservedFor().stream().flatMap(consumer -> Stream.ofNullable(devices.release().known(claim, consumer)))
        .anyMatch(room::hangs);
  }

  private String claimName(String uid) {
    ClaimInfo claim = devices.claims().byUid(uid);
    return claim == null ? uid : claim.key();
  }

  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    ClaimNomination hold = holds.remove(pod.uid(), nodeName, reason);
    if (hold == null) {
      return;
    }
    // Its devices may go to a nominee that has none.
    if (reason != NominationLoss.BOUND && !overbookedOn(nodeName).isEmpty()) {
      // Deferred, because the current task may still add a hold that was prepared with the same devices.
      handle.schedulingExecutor().execute(() -> overbookedOn(nodeName).forEach(this::renewHold));
    }
    victimClaims.settling(nodeName).forEach(wakeUps::claimUsable);
    // An assumed pod is about to reserve devices, and only then is it known which of the held ones stay free.
    if (reason == NominationLoss.BOUND && !devices.release().isBound(pod)) {
      reserving.put(pod.uid(), hold);
    } else {
      wakeUps.holdEnded(hold, List.of());
    }
  }

  /** Returns the holds that lack devices, because a new scheduler has found more nominees on the node than fit there. */
  private List<ClaimNomination> overbookedOn(String node) {
    return handle.nominator().nominatedPodsForNode(node).stream().filter(this::isResumed)
        .flatMap(nominee -> Stream.ofNullable(holds.find(nominee.uid(), node)))
        .filter(hold -> !hold.claims().isEmpty() && hold.allocated() == null).toList();
  }

  /** Ends the pod's hold after Reserve. The claims are those that it has reserved: none, if Reserve failed. */
  void reserveEnded(PodInfo pod, List<ClaimInfo> reserved) {
    ClaimNomination hold = reserving.remove(pod.uid());
    if (hold != null) {
      if (held.isExclusiveOn(hold.node())) { // a preemptor may take the devices of a later reclaim, and leave its own
        renewOtherHolds(pod, hold.node());
      }
      wakeUps.holdEnded(hold, hold.claims().stream().flatMap(this::bookedDevices).toList());
    }
    reserved.forEach(claim -> victimClaims.podReturned(claim.uid(), pod.uid()));
  }

  private Stream<TakenDevices> bookedDevices(ClaimInfo claim) {
    return Stream.ofNullable(devices.claims().booked(claim.uid())).map(ClaimAllocation::taken);
  }

  @Override
  public List<ClaimNomination> nominations() {
    return holds.all();
  }

  @Override
  public List<String> settlingClaims(String nodeName) {
    return victimClaims.settling(nodeName);
  }

  @Override
  public void addListener(DevicePreemption.Listener listener) {
    holds.addListener(listener);
  }

  @Override
  public List<String> violations() {
    List<String> violations = new ArrayList<>();
    for (ClaimNomination hold : holds.all()) {
      String node = handle.nominator().nominatedNode(hold.pod().uid());
      if (!hold.node().equals(node)) {
        violations.add("devices of node " + hold.node() + " are held for pod " + hold.pod() + ", which is nominated to " + node);
      }
    }
    reserving.values().forEach(hold -> violations.add("pod " + hold.pod() + " was assumed, but never reserved its held devices"));
    victimClaims.recorded().forEach((node, claims) -> claims.stream()
        .filter(claim -> !victimClaims.isSettling(node, claim))
        .forEach(claim -> violations.add("claim " + claim + " is recorded on node " + node + ", but is no longer settling")));
    return violations;
  }
}
