package io.berth.resize.plugins.internal.backfill;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.Prefixes;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.resize.plugins.internal.formats.MinResources;
import io.berth.resize.plugins.internal.search.WaitingJob;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the nodes that come free soonest for one job.
 *
 * <ol>
 *   <li>Put the pods that end in order: those with a known end by that time, and then the others node by node, beginning with the node
 *       that lacks least.
 *   <li>Find the shortest beginning of that list without which the job fits. Each probe is a trial, so devices, volumes, affinities and
 *       the gang's topology all count.
 *   <li>The job waits for those of these pods that are on its nodes. If their ends are unknown, it waits only for the ones that it needs.
 *   <li>Ask the {@link StartCheck}. If a bound of the job's queues is in the way, the job also waits for the first pods under that bound.
 * </ol>
 *
 * <p>For example, pods on the full nodes a, b, b and c end after 10, 20, 30 and 40 minutes. A gang that needs two whole nodes fits without
 * the first three, so it gets a and b, and starts in 30 minutes.
 */
final class SoonestRoom {
  private final Handle handle;
  private final PodEnds ends;
  private final OptionalQueues queues;
  private final WaitingJob job;
  private final Snapshot snapshot;
  private final List<PodInfo> departed;
  /** The placed pods that end, in the order in which the job counts on them. */
  private final List<PodInfo> order;

  /**
   * The room on nodes.
   *
   * @param placed the job's pods with their nodes
   * @param vacating the pods that must be gone for them
   */
  record Room(List<PodInfo> placed, List<PodInfo> vacating, Map<String, List<AllocationResult>> devices) {}

  /** Prepares the search. The departed pods have just ended, and their devices and volumes count as free. */
  SoonestRoom(Handle handle, PodEnds ends, OptionalQueues queues, WaitingJob job, List<PodInfo> departed) {
    this.departed = Stream.concat(departed.stream(), queues.endedPods().stream()).toList();
    this.handle = handle;
    this.ends = ends;
    this.queues = queues;
    this.job = job;
    this.snapshot = handle.planning().currentSnapshot();
    this.order = sortEndingPods();
  }

  /** Returns the room, or {@code null} if the job needs that of pods which do not end. */
  @Nullable Room find() {
    List<PodInfo> gone = Prefixes.shortest(order, pods -> !placeWithout(pods).isEmpty());
    if (gone == null) {
      return null;
    }
    List<PodInfo> placed = placeWithout(gone);
    Room room = confirm(placed, neededOnNodes(placed, gone));
    return room != null ? room : confirm(placed, gone); // pods on other nodes matter too, as for an anti-affinity in a zone
  }

  /** Returns the job's pods with their nodes, or none. A node costs as much as the place in the order of its last pod that is gone. */
  private List<PodInfo> placeWithout(List<PodInfo> gone) {
    Map<String, Long> costs = new HashMap<>();
    for (int i = 0; i < gone.size(); i++) {
      costs.put(gone.get(i).nodeName(), i + 1L);
    }
    return queues.nodeTrial(trial -> {
      gone.forEach(trial::remove);
      return job.search(trial, node -> costs.getOrDefault(node, 0L));
    });
  }

  /** Returns the pods that are certain to be gone when these are. */
  List<PodInfo> goneWith(List<PodInfo> vacating) {
    Instant free = ends.ofAll(vacating);
    return vacating.isEmpty() || free.equals(PodEnds.UNKNOWN)
        ? vacating
        : order.stream().takeWhile(pod -> !requireNonNullElse(ends.of(pod), PodEnds.UNKNOWN).isAfter(free)).toList();
  }

  private List<PodInfo> sortEndingPods() {
    record Ending(PodInfo pod, Instant end, double lack, long onNode) {}
    PodGroupState gang = handle.podGroups().of(job.head());
    Set<String> own = gang == null ? Set.of() : gang.placed().stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<Ending> endings = new ArrayList<>();
    for (NodeInfo node : snapshot.nodes()) {
      double lack = lackOn(node);
      for (PodInfo pod : node.pods()) {
        Instant end = own.contains(pod.uid()) ? null : ends.of(pod);
        if (end != null) {
          endings.add(new Ending(pod, end, lack, node.pods().size()));
        }
      }
    }
    endings.sort(Comparator.comparing(Ending::end).thenComparingDouble(Ending::lack).thenComparingLong(Ending::onNode)
        .thenComparing(ending -> ending.pod.nodeName())
        .thenComparing(ending -> requireNonNullElse(ending.pod.startTime(), Instant.MAX)).thenComparing(ending -> ending.pod.key()));
    return endings.stream().map(Ending::pod).toList();
  }

  /** Returns whether a room is free before another: by its known time, then by what its nodes lack, then by the pods to wait for. */
  boolean isSooner(Room room, Room other) {
    return Comparator.comparing((Room it) -> ends.ofAll(it.vacating)).thenComparingDouble(this::lackOf)
        .thenComparingInt(it -> it.vacating.size()).compare(room, other) < 0;
  }

  private double lackOf(Room room) {
    return room.vacating.stream().map(PodInfo::nodeName).distinct().flatMap(name -> Stream.ofNullable(snapshot.node(name)))
        .mapToDouble(this::lackOn).sorted().sum();
  }

  /** Returns the largest part of any request of the job's first pod that the node lacks now, from 0 to 1. It only orders nodes. */
  private double lackOn(NodeInfo node) {
    Resources request = job.head().resources().onNode();
    return request.names().stream().filter(name -> request.get(name) > 0)
        .mapToDouble(name -> 1 - Math.max(0, node.allocatable(name) - node.requested(name)) / (double) request.get(name))
        .reduce(0, Math::max);
  }

  /** Returns the pods on the job's nodes that are gone at a known start anyway, or else those that cannot stay. */
  private List<PodInfo> neededOnNodes(List<PodInfo> placed, List<PodInfo> gone) {
    Map<String, List<PodInfo>> members = placed.stream().collect(Collectors.groupingBy(PodInfo::nodeName));
    List<PodInfo> near = gone.stream().filter(pod -> members.containsKey(pod.nodeName())).toList();
    if (!ends.ofAll(near).equals(PodEnds.UNKNOWN)) {
      return near;
    }
    List<PodInfo> needed = new ArrayList<>();
    near.stream().collect(Collectors.groupingBy(PodInfo::nodeName, TreeMap::new, Collectors.toList()))
        .forEach((node, pods) -> needed
            .addAll(Prefixes.spareEach(pods, pods, fewer -> confirm(requireNonNull(members.get(node)), fewer) != null)));
    return needed;
  }

  /** Returns the verdict on a room, once these further pods have ended. */
  Status verdict(Room room, List<PodInfo> more) {
    return StartCheck.wouldStart(handle, room.placed, Stream.of(departed, room.vacating, more).flatMap(List::stream).toList());
  }

  /** Returns all pods that must end before the job would start in the room, or {@code null} if it never would. */
  @Nullable List<PodInfo> awaitedFor(Room room) {
    Predicate<List<PodInfo>> starts = more -> verdict(room, more).isSuccess();
    List<Predicate<PodInfo>> bounds = queues.underBoundsOf(job.head());
    List<PodInfo> underAny = order.stream().filter(pod -> bounds.stream().anyMatch(bound -> bound.test(pod))).toList();
    List<PodInfo> enough = Prefixes.shortest(underAny, starts);
    if (enough == null) {
      return null;
    }
    List<PodInfo> needed = bounds.stream().map(bound -> enough.stream().filter(bound).toList())
        .filter(fewer -> fewer.size() < enough.size() && starts.test(fewer)).findFirst().orElse(enough);
    Set<String> seen = new HashSet<>();
    return Stream.concat(room.vacating.stream(), needed.stream()).filter(pod -> seen.add(pod.uid())).toList();
  }

  /** Returns, by node, the room that the job's later pods have beside its first ones. */
  Map<String, Resources> roomForLaterPods(Room room) {
    Resources toCome = queues.toCome(job);
    if (toCome.isEmpty()) {
      return Map.of();
    }
    Set<String> draining = Stream.concat(room.placed.stream(), room.vacating.stream()).map(PodInfo::nodeName)
        .collect(Collectors.toSet());
    return queues.nodeTrial(trial -> {
      room.vacating.forEach(trial::remove);
      room.placed.forEach(pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
      return MinResources.of(handle).roomFor(room.placed, toCome, trial.snapshot(), draining);
    });
  }

  /** Returns the room with its devices if these members fit their nodes without these pods, or {@code null}. */
  @Nullable Room confirm(List<PodInfo> placed, List<PodInfo> vacating) {
    return queues.<Optional<Room>>nodeTrial(trial -> {
      StartCheck.vacate(handle, trial, departed);
      vacating.forEach(trial::remove);
      boolean fits = placed.stream().allMatch(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess());
      return fits
          ? Optional.of(new Room(placed, List.copyOf(vacating), HeldRoom.of(handle).devicesOf(placed)))
          : Optional.empty();
    }).orElse(null);
  }
}
