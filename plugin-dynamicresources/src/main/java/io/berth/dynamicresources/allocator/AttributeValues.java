package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.internal.slices.Attribute;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An index of the devices under one constraint, by the values of its attribute. Values are numbered in the order in which they are added.
 */
final class AttributeValues {
  private final ConstraintState state;
  private final @Nullable Attribute[] attributes;
  private final int[] firstValues;
  private final Map<Value, Integer> numbers = new HashMap<>();
  private final List<BitSet> devices = new ArrayList<>();
  private boolean countable = true;

  private record Value(Attribute.@Nullable Kind kind, Object value) {}

  AttributeValues(ConstraintState state, int places) {
    this.state = state;
    this.attributes = new Attribute[places];
    this.firstValues = new int[places];
  }

  /** Adds the value that a request sees of a device. */
  void add(int place, Attribute attribute) {
    Attribute known = attributes[place];
    countable &= !attribute.values().isEmpty() && (known == null || known.equals(attribute));
    if (known != null || !countable) {
      return;
    }
    attributes[place] = attribute;
    for (Object value : attribute.values()) {
      int number = numbers.computeIfAbsent(new Value(attribute.kind(), value), _ -> devices.size());
      if (number == devices.size()) {
        devices.add(new BitSet());
      }
      devices.get(number).set(place);
    }
    firstValues[place] = numbers.getOrDefault(new Value(attribute.kind(), attribute.values().get(0)), 0);
  }

  /**
   * Returns whether the index is complete. It is not if two requests derive different values of one device, or if a derived list is empty.
   * No bound uses the constraint then, and the search alone enforces it.
   */
  boolean isCountable() {
    return countable;
  }

  ConstraintState state() {
    return state;
  }

  boolean isDistinct() {
    return state.constraint().distinct();
  }

  /** Returns the devices that have each value. A device with a list is in several sets. */
  List<BitSet> devicesByValue() {
    return devices;
  }

  /** Returns the number of a device's value. For a list it is that of the first value: disjoint lists also differ in their first values. */
  int firstValue(int place) {
    return firstValues[place];
  }

  /** Removes the devices that do not go with those that are chosen under the constraint. */
  void removeConflicting(BitSet places) {
    if (state.depth() == 0) {
      return;
    }
    BitSet sharingAValue = new BitSet();
    for (Attribute chosen : state.chosen()) {
      for (Object value : chosen.values()) {
        sharingAValue.or(devices.get(numbers.getOrDefault(new Value(chosen.kind(), value), -1)));
      }
    }
    if (isDistinct()) {
      places.andNot(sharingAValue);
    } else {
      places.and(sharingAValue);
    }
  }
}
