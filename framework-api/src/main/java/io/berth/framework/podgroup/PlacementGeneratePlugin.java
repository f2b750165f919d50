package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Snapshot;
import java.util.List;

/**
 * Proposes the sets of nodes in which a group or subgroup is tried. Each plugin divides the placements of the topology keys and of the
 * plugins before it. A group without a placement is retried on the events that the plugin registers.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PlacementGeneratePlugin extends Plugin {
  /** Returns placements within the parent, or just the parent to leave it as it is. Nodes outside of the parent are ignored. */
  List<Placement> generatePlacements(PodGroupInfo group, Placement parent, Snapshot snapshot);
}
