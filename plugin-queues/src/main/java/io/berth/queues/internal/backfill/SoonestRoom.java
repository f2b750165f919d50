package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.emptycluster.EmptyCluster;
import io.berth.queues.internal.formats.MinResources;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.victims.Avoidance;
import io.berth.services.internal.victims.AvoidedNodes;
import io.berth.services.internal.victims.VictimPrefixSearch;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the nodes that come free soonest for one job.
 *
 * <ol>
 *   <li>Put the pods that end in order: those with a known end by that time, and then the others node by node, beginning with the node
 *       that lacks least. A winner whose victims are still leaving counts as running on its node. Among equal or unknown ends, the
 *       {@link AvoidedNodes} come last.
 *   <li>If a bound of the job's queues is in the way, the job must await the first pods under it in any case. Their nodes are preferred
 *       even to idle ones, which other queues can use meanwhile.
 *   <li>Find the shortest beginning of that list without which the job fits. Each probe is a trial, so devices, volumes, affinities and
 *       the gang's topology all count.
 *   <li>The job waits for those of these pods that are on its nodes. If their ends are unknown, it waits only for the ones that it needs.
 *   <li>Ask the {@link StartCheck}. If a bound is still in the way, the job also waits for pods on other nodes.
 * </ol>
 *
 * <p>For example, pods on the full nodes a, b, b and c end after 10, 20, 30 and 40 minutes. A gang that needs two whole nodes fits without
 * the first three, so it gets a and b, and starts in 30 minutes.
 */
final class SoonestRoom {
  private final Handle handle;
  private final RoomControl roomControl;
  private final HeldRoom held;
  private final PodEnds ends;
  private final BackfillQueueView queues;
  private final WaitingJob job;
  private final Snapshot snapshot;
  private final Instant now;
  private final Avoidance avoided;

  private final List<PodInfo> departed;
  /** The UIDs of the members of the job's gang. */
  private final Set<String> own;
  private final List<String> heldBefore;
  /** The pods that must end before the job's queues admit it, by UID. */
  private final Map<String, PodInfo> awaitedAnyway = new LinkedHashMap<>();

  private @Nullable List<PodInfo> order;
  private int neededEnds;

  /**
   * The room on nodes.
   *
   * @param placed the job's pods with their nodes
   * @param vacating the pods that must be gone for them
   */
  record Room(List<PodInfo> placed, List<PodInfo> vacating, Map<String, List<AllocationResult>> devices) {}

  /** Prepares the search. The departed pods have just ended, and their devices and volumes count as free. */
  SoonestRoom(Turn.Parts parts, WaitingJob job, List<PodInfo> departed) {
    this(parts, job, departed, List.of());
  }

  /** Prepares the search for a turn that an earlier leader has begun. Its nodes go before equally good ones. */
  SoonestRoom(Turn.Parts parts, WaitingJob job, List<PodInfo> departed, List<String> heldBefore) {
    Handle handle = parts.handle();
    PodEnds ends = parts.ends();
    BackfillQueueView queues = parts.queues();
    this.departed = Stream.of(departed, queues.endedPods(), parts.services().unreleased.ofCountedResources(handle)).flatMap(List::stream)
        .distinct().toList();
    this.handle = handle;
    SchedulerServices services = parts.services();
    this.roomControl = services.room;
    this.held = services.held;
    this.ends = ends;
    this.queues = queues;
    this.job = job;
    this.snapshot = handle.planning().currentSnapshot();
    this.now = handle.timers().now();
    this.avoided = services.avoidedNodes.of(job.core(), snapshot);
    PodGroupState gang = handle.podGroups().of(job.head());
    own = gang == null ? Set.of()
        : Stream.concat(gang.placed().stream(), gang.pending().stream()).map(PodInfo::uid).collect(Collectors.toSet());
    this.heldBefore = heldBefore;
    if (!queues.boundsOf(job.head()).isEmpty()) {
      Stream.ofNullable(firstUnderBounds(this::isAdmittedWithout)).flatMap(List::stream).forEach(pod -> awaitedAnyway.put(pod.uid(), pod));
    }
  }

  /**
   * Returns the room, or {@code null} if the job needs that of pods which do not end.
   *
   * @param likelyEnds the {@link #neededEnds} of an earlier search for the job, or 0
   */
  @Nullable Room find(int likelyEnds) {
    Map<Integer, List<PodInfo>> byLength = new HashMap<>();
    List<PodInfo> further = firstThatMakeRoom(likelyEnds, byLength);
    if (further == null) {
      return null;
    }
    neededEnds = further.size();
    List<PodInfo> placed = requireNonNull(byLength.get(neededEnds));

    // A job that lacks only a counted resource need not await the pods that merely end before its holders.
    List<PodInfo> holders = further.stream().filter(held.amounts().rivalsOf(job.core())).toList();
    List<PodInfo> besideOthers = holders.isEmpty() || holders.size() == further.size() ? List.of() : placeWithout(holders);
    return besideOthers.isEmpty() ? roomOf(placed, further, holders) : roomOf(besideOthers, holders, holders);
  }

  private @Nullable Room roomOf(List<PodInfo> placed, List<PodInfo> further, List<PodInfo> holders) {
    List<PodInfo> gone = Stream.concat(awaitedAnyway.values().stream(), further.stream()).toList();
    List<PodInfo> near = neededOnNodes(placed, gone);
    Room room = confirm(placed, near);
    if (room == null && !holders.isEmpty()) {
      room = confirm(placed, Stream.concat(near.stream(), holders.stream()).distinct().toList());
    }
    return room != null ? room : confirm(placed, gone); // pods on other nodes matter too, as for an anti-affinity in a zone
  }

  /** Returns whether the job would start in the room now, if the counted resources that nodes share had enough for it. */
  boolean lacksOnlyAmounts(Room room) {
    return !held.amounts().neededBy(room.placed).isEmpty() && !startsNow(room)
        && StartCheck.wouldStart(handle, room.placed, afterEndOf(List.of()).assuming(Assumption.NO_SHARED_COUNTS)).isSuccess();
  }

  /** Returns whether the job would start in the room without any end or release. */
  boolean startsNow(Room room) {
    return StartCheck.wouldStart(handle, room.placed, afterEndOf(List.of())).isSuccess();
  }

  /** Returns room for which no pod has to end, or {@code null}. That takes one probe. */
  @Nullable Room findFree() {
    List<PodInfo> placed = awaitedAnyway.isEmpty() ? placeWithout(List.of()) : List.of();
    return placed.isEmpty() ? null : confirm(placed, List.of());
  }

  /**
   * Returns the shortest beginning of the order without which the job fits, or {@code null}, and notes the places of each probe. The pods
   * on unreachable nodes are left out unless the job needs them. They are early in the order, so each probe would remove a whole lost zone.
   */
  private @Nullable List<PodInfo> firstThatMakeRoom(int likelyEnds, Map<Integer, List<PodInfo>> byLength) {
    Predicate<List<PodInfo>> makeRoom = pods -> !byLength.computeIfAbsent(pods.size(), _ -> placeWithout(pods)).isEmpty();
    if ((likelyEnds == 0 || job.isSingle()) && makeRoom.test(List.of())) {
      return List.of();
    }
    List<PodInfo> all = beyondBounds(order());
    List<PodInfo> reachable = all.stream().filter(pod -> !queues.isLost(pod)).toList();
    List<PodInfo> enough = VictimPrefixSearch.shortest(reachable, likelyEnds, makeRoom);
    if (enough != null || reachable.size() == all.size()) {
      return enough;
    }
    byLength.clear();
    return VictimPrefixSearch.shortest(all, all.size(), makeRoom);
  }

  /** Returns the pods that must end before the job's queues admit it. */
  List<PodInfo> awaitedForBounds() {
    return List.copyOf(awaitedAnyway.values());
  }

  /** Returns how many of the pods in order had to end for the room that was found, or 0. */
  int neededEnds() {
    return neededEnds;
  }

  private List<PodInfo> beyondBounds(List<PodInfo> pods) {
    return awaitedAnyway.isEmpty() ? pods : pods.stream().filter(pod -> !awaitedAnyway.containsKey(pod.uid())).toList();
  }

  /** Returns pods that are not expected to end, and without which the job would find room. They are none if that is not its obstacle. */
  List<PodInfo> endlessPodsInTheWay() {
    List<PodInfo> endless =
        snapshot.nodes().stream().flatMap(this::otherPodsOn).filter(pod -> ends.of(pod, now) == null && !EmptyCluster.of(handle).stays(pod))
            .toList();
    if (endless.isEmpty() || !placeWithout(order()).isEmpty()) {
      return List.of();
    }
    Set<String> nodes = nodesOf(placeWithout(Stream.concat(order().stream(), endless.stream()).toList()));
    return endless.stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
  }

  private static Set<String> nodesOf(Collection<PodInfo> pods) {
    return pods.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
  }

  /** Returns the job's pods with their nodes, or none. A node costs as much as the place in the order of its last pod that is gone. */
  private List<PodInfo> placeWithout(List<PodInfo> gone) {
    Map<String, Long> costs = new HashMap<>();
    awaitedAnyway.values().forEach(pod -> costs.put(pod.nodeName(), -1L));
    for (int i = 0; i < gone.size(); i++) {
      costs.put(gone.get(i).nodeName(), i + 1L);
    }
    // Each probe has its own budget for backtracking, so that a repeated one has the same result.
    TrialView view = queues.nodeView().without(List.copyOf(awaitedAnyway.values())).without(gone)
        .chargedTo(StepBudget.forPods(awaitedAnyway.size() + gone.size()));
    List<PodInfo> placed = job.placeIn(handle, view, node -> costs.getOrDefault(node, 0L));
    return queues.exceedsBoundAlone(placed) ? placeWithLeastDemand(view) : placed;
  }

  /** A claim may take more GPUs of one model than its queue's limit allows. The job then awaits the other model, even beside an idle node. */
  private List<PodInfo> placeWithLeastDemand(TrialView view) {
    List<PodInfo> placed = job.placeIn(handle, view, queues.gpusByNode(job));
    return queues.exceedsBoundAlone(placed) ? List.of() : placed;
  }

  /** Returns the pods that are certain to be gone when these are. */
  List<PodInfo> goneWith(List<PodInfo> vacating) {
    Instant free = ends.ofAll(vacating, now);
    return vacating.isEmpty() || free.equals(PodEnds.UNKNOWN)
        ? vacating
        : order().stream().takeWhile(pod -> !requireNonNullElse(ends.of(pod, now), PodEnds.UNKNOWN).isAfter(free)).toList();
  }

  /** Returns the placed pods that end, in the order in which the job counts on them. That reads all pods, which free room does not need. */
  private List<PodInfo> order() {
    if (order == null) {
      order = sortEndingPods();
    }
    return order;
  }

  private List<PodInfo> sortEndingPods() {
    record Ending(PodInfo pod, Instant end, double lack, long onNode) {}
    List<Ending> endings = new ArrayList<>();
    for (NodeInfo node : snapshot.nodes()) {
      double lack = lackOn(node);
      for (PodInfo pod : otherPodsOn(node).toList()) {
        Instant end = ends.of(pod, now);
        if (end != null) {
          endings.add(new Ending(pod, end, lack, node.pods().size()));
        }
      }
    }
    endings.sort(Comparator.comparing(Ending::end).thenComparing(ending -> avoided.covers(ending.pod.nodeName()))
        .thenComparingDouble(Ending::lack)
        .thenComparing(ending -> !heldBefore.contains(ending.pod.nodeName())).thenComparingLong(Ending::onNode)
        .thenComparing(ending -> ending.pod.nodeName())
        .thenComparing(ending -> requireNonNullElse(ending.pod.startTime(), Instant.MAX)).thenComparing(ending -> ending.pod.key()));
    return endings.stream().map(Ending::pod).toList();
  }

  /** Returns the pods of other jobs that run on the node, or have won room on it. */
  private Stream<PodInfo> otherPodsOn(NodeInfo node) {
    return Stream.concat(node.pods().stream().filter(pod -> !own.contains(pod.uid())), otherWinnersOn(node));
  }

  private Stream<PodInfo> otherWinnersOn(NodeInfo node) {
    return roomControl.placementsOn(node.name()).stream().filter(place -> !place.standIn())
        .map(place -> place.pod().withNodeName(node.name())).filter(pod -> ends.isWinner(pod) && !own.contains(pod.uid()));
  }

  /** Returns false for a former winner that has not got the node which it names. */
  boolean hasItsNode(PodInfo pod) {
    NodeInfo node = snapshot.node(pod.nodeName());
    return node == null || node.pod(pod.uid()) != null || ends.isWinner(pod);
  }

  /**
   * Returns whether a room is free before another: by its known time, then by its avoided nodes, then by what its nodes lack, then by the
   * pods to wait for. The pods that are awaited anyway delay neither, and the room that uses more of their nodes wins a tie.
   */
  boolean isSooner(Room room, Room other) {
    Comparator<List<PodInfo>> byPods = Comparator.<List<PodInfo>, Instant>comparing(pods -> ends.ofAll(pods, now))
        .thenComparingLong(pods -> nodesOf(pods).stream().filter(avoided::covers).count())
        .thenComparingDouble(this::lackOf).thenComparingInt(List::size);
    return Comparator.comparing((Room it) -> beyondBounds(it.vacating), byPods).thenComparingInt(it -> -nodesOf(it.vacating.stream()
        .filter(pod -> awaitedAnyway.containsKey(pod.uid())).toList()).size()).compare(room, other) < 0;
  }

  private double lackOf(List<PodInfo> vacating) {
    return vacating.stream().map(PodInfo::nodeName).distinct().flatMap(name -> Stream.ofNullable(snapshot.node(name)))
        .mapToDouble(this::lackOn).sorted().sum();
  }

  /**
   * Returns the largest part of any request of the job's first pod that the node lacks now, from 0 to 1. It only orders nodes. What winners
   * need beyond the room of leaving pods is not free, or the job would give up its nodes for it just before they start.
   */
  private double lackOn(NodeInfo node) {
    Resources request = job.head().resources().onNode();
    List<PodInfo> winners = otherWinnersOn(node).toList();
    List<PodInfo> leaving = winners.isEmpty() ? List.of() : node.pods().stream().filter(handle.room()::isLeaving).toList();
    Resources arriving = PlannedUsage.requests(winners.stream());
    Resources freed = PlannedUsage.requests(leaving.stream());
    ToLongFunction<ResourceName> free =
        name -> node.allocatable(name) - node.requested(name) - Math.max(0, arriving.get(name) - freed.get(name));
    return request.names().stream().filter(name -> request.get(name) > 0 && (node.allocatable(name) > 0 || !queues.isGpu(name)))
        .mapToDouble(name -> 1 - Math.max(0, free.applyAsLong(name)) / (double) request.get(name))
        .reduce(queues.lackOfGpus(job.head(), node, winners, leaving), Math::max);
  }

  /** Returns the pods on the job's nodes that are gone at a known start anyway, or else those that cannot stay. */
  private List<PodInfo> neededOnNodes(List<PodInfo> placed, List<PodInfo> gone) {
    Map<String, List<PodInfo>> members = placed.stream().collect(Collectors.groupingBy(PodInfo::nodeName));
    List<PodInfo> near = gone.stream().filter(pod -> members.containsKey(pod.nodeName())).toList();
    if (!ends.ofAll(near, now).equals(PodEnds.UNKNOWN)) {
      return near;
    }
    List<PodInfo> needed = new ArrayList<>();
    near.stream().collect(Collectors.groupingBy(PodInfo::nodeName, TreeMap::new, Collectors.toList()))
        .forEach((node, pods) -> needed
            .addAll(VictimPrefixSearch.spareEach(beyondBounds(pods), pods,
                fewer -> confirmIn(queues.nodeView(), requireNonNull(members.get(node)), fewer) != null)));
    return Collections.unmodifiableList(needed);
  }

  /** Returns the verdict on a room, once these further pods have ended. */
  Status verdict(Room room, List<PodInfo> more) {
    List<PodInfo> gone = Stream.of(departed, room.vacating, more).flatMap(List::stream).toList();
    return StartCheck.wouldStart(handle, room.placed, afterEndOf(gone));
  }

  private boolean isAdmittedWithout(List<PodInfo> gone) {
    return afterEndOf(gone).trial(handle, trial -> StartCheck.admit(trial, List.of(job.head())).isSuccess());
  }

  private TrialView afterEndOf(List<PodInfo> gone) {
    return TrialView.REAL.assuming(Assumption.NO_PAUSES).without(gone).withEnded(gone.stream().filter(ends::isWinner).toList());
  }

  /** Returns all pods that must end before the job would start in the room, or {@code null} if it never would. */
  @Nullable List<PodInfo> awaitedFor(Room room) {
    List<PodInfo> needed = firstUnderBounds(more -> verdict(room, more).isSuccess());
    Set<String> seen = new HashSet<>();
    return needed == null ? null : Stream.concat(room.vacating.stream(), needed.stream()).filter(pod -> seen.add(pod.uid())).toList();
  }

  /** Returns the first pods under the bounds of the job's queues that are enough, under the nearest bound if those do; or {@code null}. */
  private @Nullable List<PodInfo> firstUnderBounds(Predicate<List<PodInfo>> areEnough) {
    if (areEnough.test(List.of())) {
      return List.of();
    }
    List<Predicate<PodInfo>> bounds = queues.underBoundsOf(job.head());
    List<PodInfo> underAny = order().stream().filter(pod -> bounds.stream().anyMatch(bound -> bound.test(pod))).toList();
    List<PodInfo> enough = VictimPrefixSearch.shortest(underAny, pods -> !pods.isEmpty() && areEnough.test(pods));
    return enough == null ? null : bounds.stream().map(bound -> enough.stream().filter(bound).toList())
        .filter(fewer -> fewer.size() < enough.size() && areEnough.test(fewer)).findFirst().orElse(enough);
  }

  /** Returns, by node, the room that the job's later pods have beside its first ones. */
  Map<String, Resources> roomForLaterPods(Room room) {
    Resources toCome = queues.toCome(job);
    if (toCome.isEmpty()) {
      return Map.of();
    }
    Set<String> draining = Stream.concat(room.placed.stream(), room.vacating.stream()).map(PodInfo::nodeName)
        .collect(Collectors.toSet());
    return queues.nodeView().without(room.vacating).withStarted(room.placed)
        .trial(handle, trial -> MinResources.of(handle).roomFor(room.placed, toCome, trial.snapshot(), draining));
  }

  /** Returns the room with its devices if these members fit their nodes without these pods, or {@code null}. */
  @Nullable Room confirm(List<PodInfo> placed, List<PodInfo> vacating) {
    return confirmIn(queues.nodeView().assuming(Assumption.BUSY_DEVICES_FIRST), placed, vacating);
  }

  private @Nullable Room confirmIn(TrialView view, List<PodInfo> placed, List<PodInfo> vacating) {
    return view.without(departed).without(vacating).<Optional<Room>>trial(handle, trial -> {
      boolean fits = placed.stream().allMatch(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess());
      return fits
          ? Optional.of(new Room(placed, List.copyOf(vacating), held.devicesOf(placed)))
          : Optional.empty();
    }).orElse(null);
  }
}
