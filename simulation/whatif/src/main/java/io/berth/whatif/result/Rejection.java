package io.berth.whatif.result;

import java.util.List;

/**
 * Nodes that a plugin turned down for the same reasons.
 *
 * @param plugin the plugin's name; empty if unknown
 * @param code upstream's name of the status code, such as {@code Unschedulable}
 * @param reasons the plugin's reasons
 * @param nodes the names of at most 100 nodes. Of more, those are listed to which the fewest other plugins object
 * @param nodeCount the number of all these nodes
 */
public record Rejection(String plugin, String code, List<String> reasons, List<String> nodes, int nodeCount) {
  /** Copies the lists. */
  public Rejection {
    reasons = List.copyOf(reasons);
    nodes = List.copyOf(nodes);
  }

  /** Creates a rejection that lists all its nodes. */
  public Rejection(String plugin, String code, List<String> reasons, List<String> nodes) {
    this(plugin, code, reasons, nodes, nodes.size());
  }
}
