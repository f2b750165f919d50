package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Snapshot;
import java.util.List;

/**
 * Proposes the sets of nodes in which a group or subgroup is tried. Each plugin divides the placements of the topology keys and of the
 * plugins before it. A group without a placement is retried on the events that the plugin registers.
 *
 * <p>A pod group, or gang, comes from a {@link PodGroupSource}, and is placed within one {@link Placement}. The plugin is called on the
 * scheduler's thread before the members are tried, also in trials, so it must be quick and have no side effects. An empty list rejects the
 * group. After an exception the attempt fails, and the group is tried again after its backoff.
 *
 * <pre>{@code
 * public final class OneRack implements PlacementGeneratePlugin {
 *   @Override
 *   public String name() {
 *     return "OneRack";
 *   }
 *
 *   @Override
 *   public List<Placement> generatePlacements(PodGroupInfo group, Placement parent, Snapshot snapshot) {
 *     Map<String, List<String>> nodesByRack = new TreeMap<>();
 *     for (String name : parent.nodes()) {
 *       NodeInfo node = snapshot.node(name);
 *       String rack = node == null ? null : node.labels().get("rack");
 *       if (rack != null) {
 *         nodesByRack.computeIfAbsent(rack, _ -> new ArrayList<>()).add(name);
 *       }
 *     }
 *     return nodesByRack.entrySet().stream().map(rack -> new Placement("rack=" + rack.getKey(), rack.getValue())).toList();
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PlacementContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PlacementGeneratePlugin extends Plugin {
  /** Returns placements within the parent, or just the parent to leave it as it is. Nodes outside of the parent are ignored. */
  List<Placement> generatePlacements(PodGroupInfo group, Placement parent, Snapshot snapshot);
}
