package io.berth.services.internal.room;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.services.internal.base.RejectionKinds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An upper bound for the room on nodes: their resources beside their pods and their winners. It only counts, so a pod that passes may still
 * fail a filter. A {@link RoomForecast} uses it to skip the full nodes.
 */
final class SpareResources {
  private final Map<String, Resources> changeByNode = new HashMap<>();
  private final RejectionKinds kinds;

  /** Counts the winners that have no node yet, except those with these UIDs. */
  SpareResources(RoomTracker room, Set<String> ignored) {
    this(room, room.held().winners().filter(slot -> !ignored.contains(slot.pod().uid())));
  }

  /** Counts those of these winners that have no node yet. */
  SpareResources(RoomTracker room, Stream<OpenReservation.Slot> winners) {
    kinds = room.parts().rejectionKinds();
    RoomPrecedence precedence = room.precedence();
    winners.filter(slot -> !slot.isResize() && precedence.needsItsRoom(slot.pod()))
        .forEach(slot -> add(slot.current, slot.placement.node()));
  }

  void add(PodInfo pod, String node) {
    changeByNode.merge(node, pod.resources().onNode(), Resources::plus);
  }

  void remove(PodInfo placed) {
    changeByNode.put(placed.nodeName(), changeByNode.getOrDefault(placed.nodeName(), Resources.EMPTY).minus(placed.resources().onNode()));
  }

  /** Returns a test for the nodes on which the pod may fit. No room is held against a system-critical pod. */
  Predicate<NodeInfo> mayFit(PodInfo pod) {
    return pod.isSystemCritical() ? node -> true : hasResourcesFor(pod);
  }

  Predicate<NodeInfo> hasResourcesFor(PodInfo pod) {
    Resources wanted = pod.resources().incoming();
    List<ResourceName> names = wanted.names().stream().filter(name -> kinds.checksAmountOf(name, pod)).toList();
    return node -> hasRoom(node, wanted, names);
  }

  /** A resource that the node does not list may be provided by devices. */
  private boolean hasRoom(NodeInfo node, Resources wanted, List<ResourceName> names) {
    Resources change = changeByNode.getOrDefault(node.name(), Resources.EMPTY);
    for (ResourceName name : names) {
      if (node.allocatable(name) > 0
          && !Resources.fits(wanted.get(name), node.allocatable(name), node.requested(name) + change.get(name))) {
        return false;
      }
    }
    return true;
  }
}
