package io.berth.services.internal.ports;

import io.berth.framework.CycleState;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.PodResources;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The size of a pod whose claims may take CPUs or memory of its node. It depends on the devices that Filter finds there, so only the cycle
 * state of such a pod knows it. Searches for victims, turns and plans reckon with one size for a pod, and leave these pods alone.
 *
 * <p>For example, a pod requests one CPU, and claims a core. It takes two CPUs of a node, and three where a core has two threads.
 *
 * <p>Source: pkg/scheduler/framework/extra_node_allocatable_state.go, v1.38.0-rc.0.
 */
public final class SizeByNode implements StateData<SizeByNode> {
  public static final StateKey<SizeByNode> KEY = StateKey.of("SizeByNode");

  private final BiConsumer<CycleState, NodeInfo> filter;
  private final boolean isReserved;
  private final @Nullable SizeByNode original;
  private final Map<String, Size> sizes = new ConcurrentHashMap<>();
  /** The latest size on each node in this state or any copy, such as that of a preemption's dry run. */
  private final Map<String, Size> latest;

  /** The pod with its resources on a node, and the entries that its status must get there. */
  public record Size(PodInfo pod, List<ExtraResources> entries) {}

  /**
   * Creates the state of a cycle.
   *
   * @param filter runs the Filter that calls {@link #put}
   * @param isReserved whether a nomination reserves the size. kube-scheduler reserves only the pod's requests
   */
  public SizeByNode(BiConsumer<CycleState, NodeInfo> filter, boolean isReserved) {
    this(filter, isReserved, null);
  }

  private SizeByNode(BiConsumer<CycleState, NodeInfo> filter, boolean isReserved, @Nullable SizeByNode original) {
    this.isReserved = isReserved;
    this.filter = filter;
    this.original = original;
    latest = original == null ? new ConcurrentHashMap<>() : original.latest;
  }

  /** Returns the pod on a node that has passed Filter with this state, with the resources that it takes there. */
  public static PodInfo placed(CycleState state, PodInfo pod, String node) {
    SizeByNode known = state.find(KEY);
    Size size = known == null ? null : known.on(node);
    return (size == null ? pod : size.pod).withNodeName(node);
  }

  /** As {@link #placed}, for a Filter that may come before that of the devices. The result has no node. */
  public static PodInfo inFilter(CycleState state, PodInfo pod, NodeInfo node) {
    SizeByNode known = state.find(KEY);
    if (known == null) {
      return pod;
    }
    if (!known.sizes.containsKey(node.name())) {
      known.filter.accept(state, node);
    }
    return placed(state, pod, node.name()).withNodeName("");
  }

  public void put(String node, Size size) {
    sizes.put(node, size);
    latest.put(node, size);
  }

  /** Returns the resources that the pod would take on a node to which this cycle nominates it, if they are known. */
  public static Optional<PodResources> ofNominee(CycleState state, String node) {
    return Optional.ofNullable(state.find(KEY)).filter(known -> known.isReserved).map(known -> known.latest.get(node))
        .map(size -> size.pod.resources());
  }

  /** Returns the entries for the status of the pod on this node. */
  public List<ExtraResources> entriesOn(String node) {
    Size size = on(node);
    return size == null ? List.of() : size.entries;
  }

  private @Nullable Size on(String node) {
    Size own = sizes.get(node);
    return own != null || original == null ? own : original.on(node);
  }

  /** A copy may have other pods on a node, and find other devices there. That does not change the original. */
  @Override
  public SizeByNode copy() {
    return new SizeByNode(filter, isReserved, this);
  }
}
