package io.berth.dynamicresources.internal.packing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One physical GPU as a vector of amounts, whichever way it is published.
 *
 * <p>The first dimensions are the GPU's counters. Each of its devices then has one dimension that is 1 while the device is idle, and a
 * shareable device has its capacities. For example, a plain GPU is {@code [1 | 1]}, one with 80 GiB to share {@code [1 | 1, 80]}, and one
 * in two halves {@code [2 | 1 | 1]}. All units of a node's extended resource are one shareable device.
 *
 * @param size the GPUs that the whole stands for, in millionths
 * @param counters the number of counters
 */
record GpuLayout(long size, int counters, Amounts totals, List<Part> parts) {
  /** The size of one GPU. */
  static final long ONE_GPU = 1_000_000;

  /**
   * A device.
   *
   * @param idle the dimension that is 1 while it is idle; its capacities follow
   * @param draw the amounts that its first allocation takes
   */
  record Part(int idle, int capacities, Amounts draw) {}

  /**
   * A device that a request may have.
   *
   * @param part the index in {@link GpuLayout#parts}
   * @param share the capacity that the request takes, or {@code null} if it takes the whole device
   */
  record Option(int part, @Nullable Amounts share) {}

  /** Returns the amounts that are left after one allocation, or {@code null} if it does not fit. */
  @Nullable Amounts take(Amounts left, Option option) {
    Part part = parts.get(option.part);
    Amounts share = option.share;
    if (share == null) {
      return subtract(left, part.draw);
    }
    Amounts opened = left.get(part.idle) == 0 ? left : subtract(left, part.draw);
    return opened == null ? null : subtract(opened, share);
  }

  /** Returns the share of the GPU's counters that the option would draw: none if its device is in use already. */
  double drawOf(Amounts left, Option option) {
    Part part = parts.get(option.part);
    return left.get(part.idle) == 0 ? 0 : part.draw.shareOf(totals, 0, counters);
  }

  private static @Nullable Amounts subtract(Amounts left, Amounts demand) {
    return left.timesFor(demand, 1) == 1 ? left.minus(demand, 1) : null;
  }

  /** Returns the free part of the GPU in millionths: the free counters, and the free capacity of shared devices that are in use. */
  long free(Amounts left) {
    double free = left.shareOf(totals, 0, counters);
    for (Part part : parts) {
      if (left.get(part.idle) == 0) {
        free += part.draw.shareOf(totals, 0, counters) * left.shareOf(totals, part.idle + 1, part.idle + 1 + part.capacities);
      }
    }
    return Math.round((double) size * free);
  }
}
