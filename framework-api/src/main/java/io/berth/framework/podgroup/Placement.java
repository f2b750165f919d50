package io.berth.framework.podgroup;

import java.util.List;

/**
 * A set of nodes in which a pod group is tried.
 *
 * <p>Source: kube-scheduler/framework/types.go (Placement), v1.38.0-rc.0.
 *
 * @param name for messages, such as {@code rack=a}; empty for the whole cluster
 * @param nodes the names of the nodes
 */
public record Placement(String name, List<String> nodes) {
  /** Copies the list. */
  public Placement {
    nodes = List.copyOf(nodes);
  }
}
