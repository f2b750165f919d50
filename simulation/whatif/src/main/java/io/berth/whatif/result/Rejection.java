package io.berth.whatif.result;

import java.util.List;

/**
 * Nodes that a plugin turned down for the same reasons.
 *
 * @param plugin the plugin's name; empty if unknown
 * @param code upstream's name of the status code, such as {@code Unschedulable}
 * @param reasons the plugin's reasons
 * @param nodes the names of the nodes
 */
public record Rejection(String plugin, String code, List<String> reasons, List<String> nodes) {
  /** Copies the lists. */
  public Rejection {
    reasons = List.copyOf(reasons);
    nodes = List.copyOf(nodes);
  }
}
