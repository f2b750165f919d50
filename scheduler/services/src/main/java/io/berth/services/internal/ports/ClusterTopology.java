package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import java.util.List;

/** The levels of the cluster's topology, from the plugin that reads them to the plugin that packs. For the scheduler's thread. */
public final class ClusterTopology {
  private List<String> levels = List.of();

  /** Returns the one instance of the handle's scheduler. */
  public static ClusterTopology of(Handle handle) {
    return handle.shared(ClusterTopology.class, ClusterTopology::new);
  }

  /** Returns the keys of the node labels that name the domains, the widest first. Empty if the cluster has no topology. */
  public List<String> levels() {
    return levels;
  }

  public void setLevels(List<String> labels) {
    levels = List.copyOf(labels);
  }
}
