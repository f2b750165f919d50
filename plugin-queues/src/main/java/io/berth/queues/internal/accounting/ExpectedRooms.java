package io.berth.queues.internal.accounting;

import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.queues.internal.accounting.MemberPlaces.Room;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The room of the nodes that are away or starting, for the jobs of one task. Each job gets what the earlier ones have left. */
public final class ExpectedRooms {
  private final SchedulerQueues queues;
  private final Map<String, List<PodInfo>> promisedByNode;
  private final Predicate<PodInfo> isGone;
  private final boolean expectsDrainedNodes;
  private @Nullable List<Room> away;

  public ExpectedRooms(SchedulerQueues queues) {
    this(queues, new HashMap<>(), queues.planned()::isLeaving, true);
  }

  private ExpectedRooms(SchedulerQueues queues, Map<String, List<PodInfo>> promisedByNode, Predicate<PodInfo> isGone,
      boolean expectsDrainedNodes) {
    this.queues = queues;
    this.promisedByNode = promisedByNode;
    this.isGone = isGone;
    this.expectsDrainedNodes = expectsDrainedNodes;
  }

  /** Returns the same rooms and promises, as if these pods had left. */
  public ExpectedRooms without(Predicate<PodInfo> victims) {
    return new ExpectedRooms(queues, promisedByNode, isGone.or(victims), expectsDrainedNodes);
  }

  /** Returns the same rooms and promises, except on the nodes that are being drained. */
  public ExpectedRooms withoutDrainedNodes() {
    return new ExpectedRooms(queues, promisedByNode, isGone, false);
  }

  /** Promises room to all these members, and returns its nodes. Returns none if there is too little. */
  public List<String> promiseTo(List<PodInfo> members, MemberPlaces places, Snapshot snapshot, boolean withStartingNodes) {
    Stream<Room> starting = withStartingNodes ? places.starting(members).map(this::withPromised) : Stream.empty();
    Map<String, List<PodInfo>> byNode = places.firstFit(members, Stream.concat(awayIn(places, snapshot), starting));
    return byNode == null ? List.of() : promise(byNode);
  }

  /**
   * Promises the nodes that are away to a gang which fits them together with the room of the others, and returns them.
   *
   * @param anchor a node of the domain in which the gang would evict. A gang that does not run yet may use any other domain too
   */
  public List<String> promiseBesideOpenNodes(List<PodInfo> members, PodGroupState gang, NodeInfo anchor, Snapshot snapshot) {
    Set<List<String>> domains = new HashSet<>();
    Stream<NodeInfo> anchors = gang.placed().isEmpty() ? away(snapshot).stream().map(Room::node) : Stream.of(anchor);
    for (MemberPlaces places : anchors.map(node -> new MemberPlaces(queues, gang, node)).filter(each -> domains.add(each.domain()))
        .toList()) {
      List<Room> useful = awayIn(places, snapshot).filter(room -> places.fitsAny(members, room)).toList();
      Set<String> names = useful.stream().map(room -> room.node().name()).collect(Collectors.toSet());
      Stream<Room> open = places.open(snapshot.nodes(), isGone.negate())
          .filter(room -> !names.contains(room.node().name())).map(this::withWinners);
      Map<String, List<PodInfo>> byNode = useful.isEmpty() ? null : places.firstFit(members, Stream.concat(useful.stream(), open));
      if (byNode != null) {
        byNode.keySet().retainAll(names);
        return promise(byNode);
      }
    }
    return List.of();
  }

  private List<String> promise(Map<String, List<PodInfo>> byNode) {
    byNode.forEach((node, pods) -> promisedByNode.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(pods));
    return List.copyOf(byNode.keySet());
  }

  private Stream<Room> awayIn(MemberPlaces places, Snapshot snapshot) {
    return away(snapshot).stream().filter(room -> places.isInDomain(room.node())).map(this::withPromised);
  }

  private List<Room> away(Snapshot snapshot) {
    if (away == null) {
      away = queues.outages().awaited()
          .filter(before -> expectsDrainedNodes || !queues.outages().isDrained(before.node().getMetadata().getName()))
          .map(before -> roomAfterReturn(before, snapshot)).toList();
    }
    return away;
  }

  private Room withPromised(Room room) {
    return room.with(promisedByNode.getOrDefault(room.node().name(), List.of()), queues.gpus());
  }

  private Room withWinners(Room room) {
    return room.with(queues.planned().winnersOn(room.node().name()).toList(), queues.gpus());
  }

  private Room roomAfterReturn(NodeOutages.Offer before, Snapshot snapshot) {
    NodeInfo expected = NodeInfo.of(before.node());
    Stream<PodInfo> staying = Stream.ofNullable(snapshot.node(expected.name())).flatMap(node -> node.pods().stream())
        .filter(isGone.negate());
    return withWinners(new Room(expected, Resources.EMPTY, before.gpus()).with(staying.toList(), queues.gpus()));
  }
}
