package io.berth.queues.internal.search;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.queues.internal.accounting.NodeGpus;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.services.internal.ports.PoolRule;
import io.berth.services.internal.room.RoomHold;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the free GPUs on which an evicted pod could start again. It leaves out the nodes that are closed, and those on which room
 * is held for any job. The cluster is read once, and each question reads only the nodes that have enough free GPUs.
 */
final class FreePlaces {
  private final Inventory inventory;
  /** The nodes with free GPUs, those with the most first. */
  private final List<NodeGpus.Row> open;
  private final Map<Place, Long> counts = new HashMap<>();

  /** The room that a pod needs. It names no queue, so that the pods of all queues share their counts. */
  private record Place(@Nullable PoolRule pool, RequiredNodeAffinity affinity, TolerationSet tolerations, double gpus) {}

  FreePlaces(Inventory inventory) {
    this.inventory = inventory;
    open =
        inventory.snapshot.nodes().stream().map(inventory.queues.nodes()::of).filter(row -> row.free() > 0 && isOpen(row.node(), inventory))
            .sorted(Comparator.comparingDouble(NodeGpus.Row::free).reversed()).toList();
  }

  private static boolean isOpen(NodeInfo node, Inventory inventory) {
    return !NodeStates.isClosed(node.node()) && inventory.services.held.allOn(node.name(), RoomHold.class).isEmpty();
  }

  /** Returns for how many pods like this one, of so many GPUs each, the nodes have room. */
  long countFor(PodInfo pod, double gpus) {
    NodeNeeds needs = NodeNeeds.of(pod);
    PoolRule pool = inventory.queues.nodePoolOf(pod);
    return counts.computeIfAbsent(new Place(pool, needs.affinity(), needs.tolerations(), gpus),
        _ -> open.stream().takeWhile(row -> placesIn(row, gpus) > 0)
            .filter(row -> needs.areAllowedOn(row.node(), inventory.handle.featureGates())
                && (pool == null || pool.allows(row.node().labels())))
            .mapToLong(row -> placesIn(row, gpus)).sum());
  }

  private static long placesIn(NodeGpus.Row row, double gpus) {
    return (long) (row.free() / gpus + NodeGpus.TOLERANCE);
  }
}
