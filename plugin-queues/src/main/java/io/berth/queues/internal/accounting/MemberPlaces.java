package io.berth.queues.internal.accounting;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.services.internal.ports.PoolRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A count of places for the members of one gang, where no trial can answer: on nodes that have not started or are away, or for pods
 * that do not exist yet. It knows labels, taints, node pools, the gang's required topology, GPUs and requests, and no other filter. So it
 * may find too many places.
 */
public final class MemberPlaces {

  private final SchedulerQueues queues;
  private final List<String> topology;
  private final NodeInfo anchor;
  private final Map<String, Size> sizes = new HashMap<>();

  /** A node with the requests of the pods that stay on it, and the GPUs that they leave. */
  record Room(NodeInfo node, Resources requested, double freeGpus) {
    /** Returns what is left beside these further pods. */
    Room with(List<PodInfo> pods, PodGpus gpus) {
      return pods.isEmpty() ? this : new Room(node, requested.plus(PlannedUsage.requests(pods.stream())),
          freeGpus - gpus.usesOf(pods).stream().mapToDouble(GpuUse::amount).sum());
    }
  }

  private record Size(NodeNeeds needs, Resources requests, double gpus) {}

  /** Prepares the count for a gang or single pod that runs, or is to run, on this node. */
  public MemberPlaces(SchedulerQueues queues, @Nullable PodGroupState gang, NodeInfo anchor) {
    this.queues = queues;
    this.topology = gang == null ? List.of() : gang.root().requiredKeys();
    this.anchor = anchor;
  }

  /** Returns whether the gang's topology lets it use the node. */
  public boolean isInDomain(NodeInfo node) {
    return topology.stream()
        .allMatch(key -> node.labels().containsKey(key) && Objects.equals(node.labels().get(key), anchor.labels().get(key)));
  }

  /** Returns a value that is equal for the anchors of one domain. */
  List<String> domain() {
    return topology.stream().map(key -> anchor.labels().getOrDefault(key, "")).toList();
  }

  /** Returns the starting nodes that the members would take, or {@code null} if there are too few besides the excepted ones. */
  public @Nullable List<String> startingNodesFor(List<PodInfo> members, Set<String> except) {
    Map<String, List<PodInfo>> places = firstFit(members, starting(members).filter(room -> !except.contains(room.node.name())));
    return places == null ? null : List.copyOf(places.keySet());
  }

  /** Returns whether the members have places on the open and the starting nodes, beside the pods that stay. */
  boolean areEnoughFor(List<PodInfo> members, List<NodeInfo> nodes, Predicate<PodInfo> stays) {
    return firstFit(members, Stream.concat(open(nodes, stays), starting(members))) != null;
  }

  Stream<Room> open(List<NodeInfo> nodes, Predicate<PodInfo> stays) {
    return nodes.stream().filter(node -> isInDomain(node) && !NodeStates.isClosed(node.node())).map(node -> {
      List<PodInfo> staying = node.pods().stream().filter(stays).toList();
      long closed = queues.tainted().closedBeside(queues.gpus().usesOf(staying), node.name());
      double gpus = queues.gpus().withinReachOf(node.name()).doubleValue() - (double) closed;
      return new Room(node, Resources.EMPTY, gpus).with(staying, queues.gpus());
    });
  }

  Stream<Room> starting(List<PodInfo> members) {
    return queues.starting().expectedBeside(anchor, members.stream().anyMatch(member -> queues.gpus().countOf(member) > 0))
        .filter(room -> isInDomain(room.node));
  }

  /** Fills one node after the other, with the largest members first. Returns them by node, or {@code null} if one is left. */
  @Nullable Map<String, List<PodInfo>> firstFit(List<PodInfo> members, Stream<Room> rooms) {
    Map<Size, Deque<PodInfo>> unplaced = members.stream().sorted(Comparator.comparingDouble(queues.gpus()::countOf).reversed())
        .collect(Collectors.groupingBy(this::sizeOf, LinkedHashMap::new, Collectors.toCollection(ArrayDeque::new)));
    Map<String, List<PodInfo>> places = new LinkedHashMap<>();
    for (Iterator<Room> next = rooms.iterator(); !unplaced.isEmpty() && next.hasNext();) {
      Room room = next.next();
      for (Map.Entry<Size, Deque<PodInfo>> equal : unplaced.entrySet()) {
        Size size = equal.getKey();
        while (!equal.getValue().isEmpty() && fits(equal.getValue().element(), size, room)) {
          places.computeIfAbsent(room.node.name(), _ -> new ArrayList<>()).add(equal.getValue().remove());
          room = new Room(room.node, room.requested.plus(size.requests), room.freeGpus - size.gpus);
        }
      }
      unplaced.values().removeIf(Deque::isEmpty);
    }
    return unplaced.isEmpty() ? places : null;
  }

  boolean fitsAny(List<PodInfo> members, Room room) {
    return members.stream().anyMatch(member -> fits(member, sizes.computeIfAbsent(member.uid(), _ -> sizeOf(member)), room));
  }

  private Size sizeOf(PodInfo member) {
    return new Size(NodeNeeds.of(member), member.resources().incoming(), queues.gpus().countOf(member));
  }

  private boolean fits(PodInfo member, Size size, Room room) {
    if (size.gpus > Math.max(0, room.freeGpus) + NodeGpus.TOLERANCE || !PlannedUsage.mayFit(member, room.node, room.requested)) {
      return false;
    }
    PoolRule pool = queues.nodePoolOf(member);
    return size.needs.areAllowedOn(room.node, queues.featureGates()) && (pool == null || pool.allows(room.node.labels()));
  }
}
