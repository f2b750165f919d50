package io.berth.dynamicresources.allocator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an open request needs at least: a number of different devices from a set. The set is never changed.
 *
 * @param options the alternatives that may still serve the request; one if it has none, or has decided on one
 * @param constraints the constraints that apply with each of these alternatives
 * @param count the number of devices
 * @param devices the places of the devices that it may still get
 */
record Need(List<Option> options, List<AttributeValues> constraints, int count, BitSet devices) {

  static Need of(Option option, int count, BitSet devices) {
    return new Need(List.of(option), option.constraints, count, devices);
  }

  /** Returns a need that is met whenever one of the alternatives is: the smallest count, from the devices of all. */
  static Need anyOf(List<Need> alternatives) {
    List<Option> options = new ArrayList<>();
    List<AttributeValues> constraints = new ArrayList<>(alternatives.get(0).constraints);
    int count = Integer.MAX_VALUE;
    BitSet devices = new BitSet();
    for (Need alternative : alternatives) {
      options.addAll(alternative.options);
      constraints.retainAll(alternative.constraints);
      count = Math.min(count, alternative.count);
      devices.or(alternative.devices);
    }
    return new Need(options, constraints, count, devices);
  }

  /** Returns this need with only those of its devices that are also in the given set. */
  Need within(BitSet allowed) {
    return new Need(options, constraints, count, Places.both(devices, allowed));
  }

  Need withCount(int fewer) {
    return new Need(options, constraints, fewer, devices);
  }

  int claim() {
    return options.get(0).claim;
  }

  /** Alternatives cannot have admin access. */
  boolean hasAdminAccess() {
    return options.get(0).hasAdminAccess();
  }

  /** Returns a value that is equal for needs which take the same of each device. */
  Object drawKey() {
    return options.size() == 1 ? options.get(0).draws : options.stream().map(option -> List.of(option.draws, option.devices)).toList();
  }

  /** Returns the least that the need takes with one of its devices, or {@code null} if it takes no counter and no capacity. */
  Supplies.@Nullable Draw drawOn(int place) {
    Supplies.Draw least = null;
    for (Option option : options) {
      Supplies.Draw draw = option.draws[place];
      if (draw != null && option.devices.get(place)) {
        least = least == null ? draw : least.min(draw);
      }
    }
    return least;
  }
}
