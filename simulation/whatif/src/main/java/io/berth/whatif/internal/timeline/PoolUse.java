package io.berth.whatif.internal.timeline;

import io.berth.objects.internal.gpus.Ratio;
import java.math.BigDecimal;
import java.util.Map;

/**
 * A change in the use of a pool of devices. It lists only what differs, since a pool may span all nodes.
 *
 * @param position how many moments precede it
 * @param pool the index of the pool
 * @param byNode what to add to the counts, by the name of the devices' node, which is empty for devices that several nodes reach
 * @param blocked by the index of a device, why no claim can have it from now on; empty if it is no longer blocked
 */
public record PoolUse(int position, int pool, Map<String, Count> byNode, Map<Integer, String> blocked) {
  /** Some devices, and the physical GPUs behind them if their driver has GPUs. */
  public record Count(int devices, int heldDevices, int gpus, Ratio heldGpus) {
    public static final Count NONE = new Count(0, 0, 0, Ratio.ZERO);

    public Count plus(Count other) {
      return new Count(devices + other.devices, heldDevices + other.heldDevices, gpus + other.gpus, heldGpus.plus(other.heldGpus));
    }

    public Count minus(Count other) {
      var negative = new Ratio(other.heldGpus.numerator().negate(), other.heldGpus.denominator());
      return plus(new Count(-other.devices, -other.heldDevices, -other.gpus, negative));
    }

    /** Returns whether the devices are partitions, which are counted in physical GPUs as in the report. */
    public boolean isPartitioned() {
      return gpus > 0 && gpus != devices;
    }

    public BigDecimal used() {
      return isPartitioned() ? heldGpus.roundedDown() : BigDecimal.valueOf(heldDevices);
    }

    public int total() {
      return isPartitioned() ? gpus : devices;
    }
  }
}
