package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ResourceName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The states of nodes and their {@link UsableGpus}, cached for as long as the mix and the known asks stay the same. */
final class Estimate {
  /** The number of cached results after which the estimate is replaced, to bound its memory. */
  private static final int MOST_RESULTS = 200_000;

  private final Mix mix;
  private final UsableGpus usable;
  private final int asks;
  private final Map<Shape.Nodes, BitSet> shapesByNodes = new HashMap<>();
  private final Map<GpuKey, GpuState> gpuStates = new HashMap<>();
  private final Map<NodeState, Room> rooms = new HashMap<>();
  private final Map<String, Seen> lastSeen = new HashMap<>();
  private final Map<Demand, PodFit> fits = new HashMap<>();
  private int results;

  private record GpuKey(GpuKind kind, Amounts left) {}

  private record Seen(NodeInfo node, Room room) {}

  /** A node's state with its usable GPUs. There is one object for each state. */
  static final class Room {
    static final Room NO_GPUS = new Room(new NodeState(0, 0, List.of(), new BitSet()), 0);

    final NodeState state;
    final long usable;

    private Room(NodeState state, long usable) {
      this.state = state;
      this.usable = usable;
    }
  }

  Estimate(Mix mix, Inventory inventory) {
    this.mix = mix;
    this.usable = new UsableGpus(mix, inventory);
    this.asks = inventory.askCount();
    for (int i = 0; i < mix.entries().size(); i++) {
      shapesByNodes.computeIfAbsent(mix.entries().get(i).shape().nodes(), nodes -> new BitSet()).set(i);
    }
  }

  boolean isValidFor(Mix current, Inventory inventory) {
    return mix.equals(current) && asks == inventory.askCount() && results + rooms.size() + fits.size() < MOST_RESULTS;
  }

  Mix mix() {
    return mix;
  }

  UsableGpus usable() {
    return usable;
  }

  PodFit fitOf(Demand demand) {
    return fits.computeIfAbsent(demand, _ -> new PodFit(this, demand));
  }

  void countResult() {
    results++;
  }

  GpuState gpuState(GpuKind kind, Amounts left) {
    return gpuStates.computeIfAbsent(new GpuKey(kind, left), _ -> new GpuState(kind, left, gpuStates.size()));
  }

  /** Returns the node's state, with the GPUs in the order of the stock. */
  NodeState stateOf(NodeInfo node, Inventory.Stock stock, AllocatedState allocated) {
    List<GpuState> gpus = new ArrayList<>(stock.gpus().size());
    for (int i = 0; i < stock.gpus().size(); i++) {
      gpus.add(gpuState(stock.kinds().get(i), stock.gpus().get(i).left(node, allocated)));
    }
    BitSet barred = new BitSet();
    shapesByNodes.forEach((nodes, shapes) -> {
      if (!nodes.include(node)) {
        barred.or(shapes);
      }
    });
    return new NodeState(free(node, ResourceName.CPU), free(node, ResourceName.MEMORY), gpus, barred);
  }

  private static long free(NodeInfo node, ResourceName name) {
    return node.allocatable(name) - node.requested(name);
  }

  Room roomOf(NodeInfo node, Inventory.Stock stock, AllocatedState allocated) {
    return stock.gpus().isEmpty()
        ? Room.NO_GPUS
        : rooms.computeIfAbsent(stateOf(node, stock, allocated).sorted(), state -> new Room(state, usable.on(state)));
  }

  /** Returns the node's room, which is read only if the node has changed or was {@linkplain #forget forgotten} since the last call. */
  @SuppressWarnings("ReferenceEquality") // each change makes another NodeInfo
  Room cachedRoomOf(NodeInfo node, Function<NodeInfo, Room> reader) {
    Seen seen = lastSeen.get(node.name());
    if (seen == null || seen.node != node) {
      seen = new Seen(node, reader.apply(node));
      lastSeen.put(node.name(), seen);
    }
    return seen.room;
  }

  void forget(String node) {
    lastSeen.remove(node);
  }

  void forgetAll() {
    lastSeen.clear();
  }
}
