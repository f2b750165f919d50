package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuState.Supply;
import java.util.List;

/**
 * The requests of a {@link Shape}, with the {@link Inventory}'s numbers for its asks.
 *
 * @param needs the choices of each need
 * @param gpus see {@link Shape#gpus}
 */
record Demand(long milliCpu, long memory, List<List<Choice>> needs, long gpus) {
  record Choice(int ask, long count) {
    /** Returns the number of devices that the choice takes of the supply, or 0 if there are too few. */
    long devicesOf(Supply supply) {
      long devices = count == Shape.Choice.ALL ? supply.matching() : count;
      return devices <= supply.devices() ? devices : 0;
    }
  }

  static Demand of(Shape shape, Inventory inventory) {
    List<List<Choice>> needs = shape.needs().stream()
        .map(need -> need.choices().stream().map(choice -> new Choice(inventory.numberOf(choice.ask()), choice.count())).toList())
        .toList();
    return new Demand(shape.milliCpu(), shape.memory(), needs, shape.gpus());
  }
}
