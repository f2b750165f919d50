package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuState.Supply;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The measure of packing: how many of a node's free GPUs the cluster's pods can use.
 *
 * <p>Two amounts are taken for each shape, and both are 0 if the shape does not fit. Its <em>reach</em> is the free amount of all GPUs
 * that have room for it, as in fragmentation gradient descent (Weng et al., USENIX ATC 2023). Its <em>fill</em> is the amount that it
 * takes if the node gets only such pods, until GPUs, CPU or memory run out. Reach alone sees a lack of CPU only when the last pod no
 * longer fits, and fill alone ignores that shapes use each other's remainders. So they are blended, seven to one. No reach counts for
 * more than the best fill, or the pod that reveals an unavoidable remainder would be blamed for it and sent to an empty node.
 *
 * <p>The result is the mean over the shapes. A shape weighs its number of pods divided by its number of GPUs, because the last gaps of a
 * cluster are filled by small pods, and {@link Ranking} keeps whole nodes for the large ones.
 *
 * <p>For example, 3 GPUs are free, one pod asks for 1 GPU and two ask for 2, so both shapes weigh 1. The small shape has reach 3 and
 * fill 3, the large one reach 3 and fill 2. So (3 + 2.875) / 2 = 2.94 GPUs are usable.
 */
final class UsableGpus {
  private static final long REACH_WEIGHT = 7;
  private static final long FILL_WEIGHT = 1;
  private static final double TOTAL_WEIGHT = 1 << 20;

  private final List<Demand> shapes;
  private final long[] weights;
  private final long scale;
  private final int asks;

  /** Adds the asks of the mix to the inventory. */
  UsableGpus(Mix mix, Inventory inventory) {
    shapes = mix.entries().stream().map(entry -> Demand.of(entry.shape(), inventory)).toList();
    double votes = mix.entries().stream().mapToDouble(UsableGpus::votes).sum();
    weights = mix.entries().stream().mapToLong(entry -> Math.round(TOTAL_WEIGHT * votes(entry) / votes)).toArray();
    scale = Math.max(1, Arrays.stream(weights).sum() * (REACH_WEIGHT + FILL_WEIGHT));
    asks = inventory.askCount();
  }

  private static double votes(Mix.Entry entry) {
    return (double) entry.pods() / (double) Math.max(1, entry.shape().gpus());
  }

  /** Returns the value of one GPU in the results of {@link #on}. They are not divided, so that equal losses stay equal. */
  long oneGpu() {
    return scale * GpuLayout.ONE_GPU;
  }

  /** Returns the usable GPUs of the node. Without shapes, all free GPUs are usable. */
  long on(NodeState node) {
    long free = node.free();
    if (free == 0 || shapes.isEmpty()) {
      return free * scale;
    }
    @Nullable Supply[] supplies = new Supply[asks];
    @Nullable Use[] uses = new Use[weights.length];
    long bestFill = 0;
    for (int i = 0; i < uses.length; i++) {
      Use use = node.barred().get(i) ? null : use(shapes.get(i), node, supplies);
      uses[i] = use;
      bestFill = use == null ? bestFill : Math.max(bestFill, Math.min(free, use.fill));
    }
    long sum = 0;
    for (int i = 0; i < uses.length; i++) {
      Use use = uses[i];
      if (use != null) {
        sum += weights[i] * (REACH_WEIGHT * Math.min(bestFill, use.reach) + FILL_WEIGHT * Math.min(bestFill, use.fill));
      }
    }
    return sum;
  }

  /** Returns how many of the shapes that are large for the node fit on it. */
  long largeShapesOn(NodeState node) {
    @Nullable Supply[] supplies = new Supply[asks];
    long size = node.size() / GpuLayout.ONE_GPU;
    return IntStream.range(0, shapes.size())
        .filter(i -> Census.isLarge(shapes.get(i).gpus(), size) && !node.barred().get(i) && use(shapes.get(i), node, supplies) != null)
        .count();
  }

  private record Use(long reach, long fill) {}

  /** Returns {@code null} if the shape does not fit. */
  private static @Nullable Use use(Demand shape, NodeState node, @Nullable Supply[] supplies) {
    long times = Math.min(times(node.milliCpu(), shape.milliCpu()), times(node.memory(), shape.memory()));
    long reach = 0;
    double perPod = 0;
    for (int n = 0; n < shape.needs().size() && times > 0; n++) {
      long fitting = 0;
      for (Demand.Choice choice : shape.needs().get(n)) {
        Supply supply = supply(node, choice.ask(), supplies);
        long devices = choice.devicesOf(supply);
        if (devices > 0) {
          fitting = supply.slots() / devices;
          reach += supply.reachable();
          perPod += (double) (supply.filled() * devices) / (double) supply.slots();
          break;
        }
      }
      times = Math.min(times, fitting);
    }
    return times <= 0 ? null : new Use(reach, Math.round((double) times * perPod));
  }

  private static long times(long free, long request) {
    return request <= 0 ? Long.MAX_VALUE : free / request;
  }

  private static Supply supply(NodeState node, int ask, @Nullable Supply[] known) {
    Supply supply = known[ask];
    if (supply == null) {
      supply = node.supply(ask);
      known[ask] = supply;
    }
    return supply;
  }
}
