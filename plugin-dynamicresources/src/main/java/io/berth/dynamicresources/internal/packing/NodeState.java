package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuState.Supply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * The free room of a node. Nodes with equal states have equal estimates.
 *
 * @param barred the indexes of the mix's shapes that may not use the node; never changed
 */
record NodeState(long milliCpu, long memory, List<GpuState> gpus, BitSet barred) {
  /** Returns the free GPUs in millionths. */
  long free() {
    long free = 0;
    for (GpuState gpu : gpus) {
      free += gpu.free;
    }
    return free;
  }

  long size() {
    return gpus.stream().mapToLong(gpu -> gpu.kind.layout().size()).sum();
  }

  Supply supply(int ask) {
    Supply sum = Supply.NONE;
    for (GpuState gpu : gpus) {
      sum = sum.plus(gpu.supply(ask));
    }
    return sum;
  }

  NodeState minus(long takenCpu, long takenMemory) {
    return new NodeState(milliCpu - takenCpu, memory - takenMemory, gpus, barred);
  }

  NodeState with(int index, GpuState gpu) {
    List<GpuState> changed = new ArrayList<>(gpus);
    changed.set(index, gpu);
    return new NodeState(milliCpu, memory, changed, barred);
  }

  /** Returns the state that is equal for all orders of the GPUs. */
  NodeState sorted() {
    return new NodeState(milliCpu, memory, gpus.stream().sorted(Comparator.comparingInt(gpu -> gpu.number)).toList(), barred);
  }
}
