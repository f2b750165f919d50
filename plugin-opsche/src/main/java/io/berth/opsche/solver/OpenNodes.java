package io.berth.opsche.solver;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The nodes that may receive pods, with their free room as of the last {@link #refresh}. */
final class OpenNodes {
  /** A scan of arrays is this much cheaper per node than a search step. */
  private static final int NODES_PER_STEP = 4;
  private static final int[] NONE = {};

  private final Model model;
  private final Assignment state;
  private final WorkBudget work;
  private final BitSet closed = new BitSet();
  private final int[] order;
  private final double[] slack;
  private final long[][] free;
  private final long[] totalFree;
  private final long[] largestFree;
  private final Map<Model.Shape, int[]> withRoom = new HashMap<>();
  private int[] open = NONE;

  OpenNodes(Model model, Assignment state, WorkBudget work) {
    this.model = model;
    this.state = state;
    this.work = work;
    order = IntStream.range(0, model.nodes.size())
        .filter(node -> model.nodes.get(node).unusable() == null && !model.excludedNodes.get(node))
        .toArray();
    slack = new double[model.nodes.size()];
    free = new long[model.nodes.size()][model.columns];
    totalFree = new long[model.columns];
    largestFree = new long[model.columns];
  }

  void setClosed(int node, boolean value) {
    closed.set(node, value);
  }

  boolean isOpen(int node) {
    return !closed.get(node);
  }

  /** Reads the assignment. Few nodes change between calls, so the insertion sort takes linear time. */
  void refresh() {
    work.spend(order.length);
    withRoom.clear();
    Arrays.fill(totalFree, 0);
    Arrays.fill(largestFree, 0);
    for (int i = 0; i < order.length; i++) {
      int node = order[i];
      read(node);
      int slot = i;
      for (; slot > 0 && slack[order[slot - 1]] > slack[node]; slot--) {
        order[slot] = order[slot - 1];
      }
      order[slot] = node;
    }
    int count = 0;
    int[] found = new int[order.length];
    for (int node : order) {
      if (isOpen(node)) {
        found[count++] = node;
      }
    }
    open = Arrays.copyOf(found, count);
  }

  private void read(int node) {
    for (int column = 0; column < model.columns; column++) {
      long amount = isOpen(node) ? Math.max(0, state.free(node)[column]) : 0;
      free[node][column] = amount;
      totalFree[column] = Math.min(Long.MAX_VALUE / 2, totalFree[column] + amount);
      largestFree[column] = Math.max(largestFree[column], amount);
    }
    slack[node] = model.size(free[node]);
  }

  int[] fullestFirst() {
    return open;
  }

  /** Returns whether moves could make room for the pods at all. */
  boolean haveRoomInTotal(List<Integer> pods) {
    return fitInTotal(pods, new long[model.columns]);
  }

  /** Returns the same for the nodes other than the given one. */
  boolean haveRoomInTotalWithout(int node, List<Integer> pods) {
    return fitInTotal(pods, free[node].clone());
  }

  /** Returns the amounts as one number, each resource relative to the free room of all nodes and one more. */
  double shareOfFreeRoom(long[] amounts) {
    double share = 0;
    for (int column = 0; column < model.columns; column++) {
      share += (double) amounts[column] / Math.max(1, totalFree[column] + model.largestCapacity(column));
    }
    return share;
  }

  private boolean fitInTotal(List<Integer> pods, long[] sum) {
    pods.forEach(pod -> Arrays.setAll(sum, column -> sum[column] + model.requests[pod][column]));
    return Model.covers(totalFree, sum);
  }

  /** Returns the nodes whose free resources suffice for the pod, best fit first. */
  int[] withRoomFor(int pod) {
    return Model.covers(largestFree, model.requests[pod]) ? withRoom.computeIfAbsent(model.shape(pod), shape -> scan(pod)) : NONE;
  }

  private int[] scan(int pod) {
    work.spend(open.length / NODES_PER_STEP);
    BitSet allowed = model.shape(pod).allowedNodes;
    int[] found = new int[open.length];
    int count = 0;
    for (int node : open) {
      if (Model.covers(free[node], model.requests[pod]) && allowed.get(node)) {
        found[count++] = node;
      }
    }
    return Arrays.copyOf(found, count);
  }
}
