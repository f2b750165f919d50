package io.berth.opsche.snapshot.internal;

import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.resource.Resources;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomPrecedence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one snapshot that are closed to a pod because their room is held for a job. To a solver that room looks free, and it would
 * spend each of its runs on another pod that Filter rejects there.
 *
 * <p>A node is closed if the pod does not fit beside the job and the pinned pods that outlast the hold, or if both need its devices. For
 * example, a node with eight GPUs is held for a member with eight. It is closed to a pod with one GPU, and open to a pod with none.
 */
final class HeldNodes {
  /** Pods with equal values are kept off the same nodes. */
  private record Need(Set<JobRoom> holds, Resources requests, boolean devices, String ownNode) {}

  private final HeldRoom holds;
  private final RoomPrecedence precedence;
  private final List<SnapshotNode> nodes;
  private final Map<Need, Set<String>> openByNeed = new HashMap<>();

  HeldNodes(HeldRoom holds, RoomPrecedence precedence, List<SnapshotNode> nodes) {
    this.holds = holds;
    this.precedence = precedence;
    this.nodes = nodes;
  }

  /** Returns the given nodes without those that are closed to the pod. Both sets are {@code null} for all nodes. */
  @Nullable Set<String> openAmong(@Nullable Set<String> given, SnapshotPod pod) {
    List<JobRoom> against = holdsAgainst(pod);
    if (against.isEmpty()) {
      return given;
    }
    var need = new Need(Set.copyOf(against), pod.requests(), !pod.devices().demands().isEmpty(), holds.ownNode(pod.arriving()));
    Set<String> open = openByNeed.computeIfAbsent(need,
        absent -> nodes.stream().filter(node -> isOpen(node, need)).map(SnapshotNode::name).collect(Collectors.toSet()));
    if (open.size() == nodes.size()) {
      return given;
    }
    return given == null ? open : given.stream().filter(open::contains).collect(Collectors.toSet());
  }

  /** A running pod needs no last resort. If it moved into held room, a plan could give its old place to the pods that the hold keeps out. */
  private List<JobRoom> holdsAgainst(SnapshotPod pod) {
    Supplier<List<JobRoom>> against = () -> precedence.jobsAgainst(pod.arriving());
    return pod.info().nodeName().isEmpty() ? against.get() : precedence.withoutLastResort(against);
  }

  private boolean isOpen(SnapshotNode node, Need need) {
    List<JobRoom> here = holds.allOn(node.name(), JobRoom.class).stream().filter(need.holds::contains).toList();
    if (here.isEmpty() || node.name().equals(need.ownNode)) {
      return true;
    }
    boolean sharesDevices = need.devices && here.stream().anyMatch(hold -> hold.devices().containsKey(node.name()));
    return !sharesDevices && need.requests.fits(node.allocatable(), usedAtStart(node, here));
  }

  /** Returns what no plan can free by the start of the jobs. */
  private static Resources usedAtStart(SnapshotNode node, List<JobRoom> holds) {
    Map<String, Resources> byUid = new HashMap<>();
    node.pods().stream().filter(pod -> pod.pin() != null && holds.stream().noneMatch(hold -> hold.isVacating(pod.info())))
        .forEach(pod -> byUid.put(pod.uid(), pod.holds()));
    holds.stream().flatMap(hold -> hold.arrivingOn(node.name()).stream()).map(RoomRequest.Placement::pod)
        .forEach(member -> byUid.putIfAbsent(member.uid(), member.resources().incoming()));
    return byUid.values().stream().reduce(Resources.EMPTY, Resources::plus);
  }
}
