package io.berth.opsche.solver;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A part of an assignment as a vector bin packing problem, in which a bin may be overloaded. Items stand for pods and bins for nodes. One
 * more bin, {@link #outside}, has no limit and holds the items without a node.
 */
final class Packing {
  /** The loss of a position that an item must not have. */
  static final int FORBIDDEN = 1 << 20;

  /** A resource is left out if every node has room for this many of the largest request. */
  private static final int PLENTY = 8;

  final int items;
  final int outside;
  final int dimensions;
  /** The bin of each item in the snapshot; negative if that is none of the bins. */
  final int[] home;
  /** The amounts by dimension and item. */
  final long[][] size;
  /** The room by dimension and bin; negative in an overloaded bin. */
  final long[][] free;
  /** The loss by bin and item, or {@link #FORBIDDEN}. */
  final int[][] losses;
  final int[] bin;

  private final int[] lossOfItem;
  private int loss;

  /** Copies the pods, each of which is on one of the nodes or on none. Only the optional ones may be left without a node. */
  Packing(Model model, Assignment state, int[] pods, int[] nodes, IntPredicate optional) {
    items = pods.length;
    outside = nodes.length;
    int[] scarce = IntStream.range(0, model.columns).filter(column -> {
      long largest = Arrays.stream(pods).mapToLong(pod -> model.requests[pod][column]).max().orElse(0);
      return largest > 0 && Arrays.stream(nodes).anyMatch(node -> state.free(node)[column] < PLENTY * largest);
    }).toArray();
    dimensions = scarce.length;
    size = new long[dimensions][items];
    free = new long[dimensions][outside + 1];
    for (int d = 0; d < dimensions; d++) {
      int column = scarce[d];
      Arrays.setAll(size[d], item -> model.requests[pods[item]][column]);
      Arrays.setAll(free[d], at -> at == outside ? Long.MAX_VALUE / 2 : Math.max(0, state.free(nodes[at])[column]));
    }
    home = Arrays.stream(pods).map(pod -> Arrays.binarySearch(nodes, model.home[pod])).toArray();
    bin = Arrays.stream(pods).map(state::position).map(node -> node < 0 ? outside : Arrays.binarySearch(nodes, node)).toArray();
    lossOfItem = new int[items];
    losses = new int[outside + 1][items];
    for (int item = 0; item < items; item++) {
      int pod = pods[item];
      BitSet allowed = model.shape(pod).allowedNodes;
      for (int at = 0; at < outside; at++) {
        losses[at][item] = at == home[item] || allowed.get(nodes[at]) ? state.lossAt(pod, nodes[at]) : FORBIDDEN;
      }
      losses[outside][item] = optional.test(pod) ? state.lossAt(pod, Model.NOWHERE) : FORBIDDEN;
      move(item, bin[item]);
    }
  }

  int loss() {
    return loss;
  }

  int lossOf(int item) {
    return lossOfItem[item];
  }

  boolean isOptional(int item) {
    return losses[outside][item] != FORBIDDEN;
  }

  boolean hasArrived(int item) {
    return bin[item] != outside && bin[item] != home[item];
  }

  void move(int item, int to) {
    loss += losses[to][item] - lossOfItem[item];
    lossOfItem[item] = losses[to][item];
    for (int d = 0; d < dimensions; d++) {
      free[d][bin[item]] += size[d][item];
      free[d][to] -= size[d][item];
    }
    bin[item] = to;
  }

  void restore(int[] bins) {
    for (int item = 0; item < items; item++) {
      if (bin[item] != bins[item]) {
        move(item, bins[item]);
      }
    }
  }

  int[] select(IntPredicate condition) {
    int[] found = new int[items];
    int count = 0;
    for (int item = 0; item < items; item++) {
      if (condition.test(item)) {
        found[count++] = item;
      }
    }
    return Arrays.copyOf(found, count);
  }

  /** Returns false if one more item cannot be packed even with the room of all bins pooled and the smallest optional items chosen. */
  boolean mayHoldOneMore() {
    int[] optional = select(this::isOptional);
    int[] packed = select(item -> isOptional(item) && bin[item] != outside);
    return packed.length < optional.length
        && IntStream.range(0, dimensions).allMatch(d -> sizes(optional, d).sorted().limit(packed.length + 1L).sum()
            <= sizes(packed, d).sum() + Arrays.stream(free[d], 0, outside).sum());
  }

  private LongStream sizes(int[] chosen, int dimension) {
    return Arrays.stream(chosen).mapToLong(item -> size[dimension][item]);
  }
}
