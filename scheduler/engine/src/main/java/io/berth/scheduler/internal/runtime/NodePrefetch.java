package io.berth.scheduler.internal.runtime;

import io.berth.framework.model.NodeInfo;
import java.util.List;

/**
 * Loads nodes into the processor's cache shortly before plugins read them. Nodes are scattered over the heap, and a search that calls
 * plugins waits for one node after the other; a tight loop lets the processor fetch many at once. Java has no prefetch instruction.
 */
final class NodePrefetch {
  private static final int BATCH = 32;

  private final List<NodeInfo> nodes;
  private int next = -1;
  private int end;

  @SuppressWarnings("UnusedVariable") // keeps the compiler from dropping the loads
  private long sink;

  NodePrefetch(List<NodeInfo> nodes) {
    this.nodes = nodes;
  }

  /**
   * Notes that plugins are about to read a node. Fetches the following nodes with their labels if they have just read the one before.
   *
   * @param resources whether to fetch their resources too
   */
  void reading(int index, boolean resources) {
    if (index == next && (index >= end || index < end - BATCH)) {
      end = Math.min(index + BATCH, nodes.size());
      long sum = 0;
      for (int i = index; i < end; i++) {
        NodeInfo node = nodes.get(i);
        sum += node.labels().size() + (resources ? node.podCount() + node.nonZeroRequestedMemory() : 0);
      }
      sink = sum;
    }
    next = index + 1;
  }
}
