package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuLayout.Option;
import org.jspecify.annotations.Nullable;

/** A kind of GPU with the amounts that are left of it. An {@link Estimate} has one object for each, so they are compared by identity. */
final class GpuState {
  /** A share may be tiny, or take nothing at all. */
  private static final long MOST_SHARES = 1 << 20;

  final GpuKind kind;
  final Amounts left;
  /** The number that sorts a node's GPUs. */
  final int number;
  /** In millionths of a GPU. */
  final long free;
  private final @Nullable Supply[] supplies;

  /**
   * The room for one ask on some GPUs.
   *
   * @param matching the devices that the ask selects, free or not
   * @param devices the devices that it can have at the same time
   * @param slots how often it fits
   * @param reachable the free amount of the GPUs on which it fits at least once
   * @param filled the amount that all slots take together
   */
  record Supply(long matching, long devices, long slots, long reachable, long filled) {
    static final Supply NONE = new Supply(0, 0, 0, 0, 0);

    Supply plus(Supply other) {
      return new Supply(matching + other.matching, devices + other.devices, slots + other.slots, reachable + other.reachable,
          filled + other.filled);
    }
  }

  GpuState(GpuKind kind, Amounts left, int number) {
    this.kind = kind;
    this.left = left;
    this.number = number;
    this.free = kind.layout().free(left);
    this.supplies = new Supply[kind.asks()];
  }

  Supply supply(int ask) {
    Supply known = supplies[ask];
    if (known == null) {
      known = fill(ask);
      supplies[ask] = known;
    }
    return known;
  }

  /** Fills the GPU with the ask, device by device. */
  private Supply fill(int ask) {
    Amounts rest = left;
    long devices = 0;
    long slots = 0;
    for (Option option : kind.options(ask)) {
      Amounts taken = kind.layout().take(rest, option);
      if (taken != null) {
        Amounts share = option.share();
        long further = share == null ? 0 : taken.timesFor(share, MOST_SHARES);
        rest = share == null ? taken : taken.minus(share, further);
        devices++;
        slots += 1 + further;
      }
    }
    return new Supply(kind.options(ask).size(), devices, slots, slots == 0 ? 0 : free, free - kind.layout().free(rest));
  }
}
