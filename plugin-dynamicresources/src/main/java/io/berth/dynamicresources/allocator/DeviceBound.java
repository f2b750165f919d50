package io.berth.dynamicresources.allocator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The bound on numbers of devices and of distinct values. For example, one request needs 4 of the 6 large GPUs, and another needs 5 of all
 * 8 GPUs. Each fits alone, but no {@link Matching} gives them 9 different ones.
 */
final class DeviceBound {
  private final BitSet shareable;
  private final int places;

  DeviceBound(BitSet shareable, int places) {
    this.shareable = shareable;
    this.places = places;
  }

  /** Returns false only if the needs cannot be met together. */
  boolean holds(List<Need> needs) {
    return haveDevices(needs) && haveDistinctValues(needs);
  }

  /** A request with admin access competes only with the other requests of its claim. */
  private boolean haveDevices(List<Need> needs) {
    List<Need> ordinary = new ArrayList<>(needs.size());
    for (Need need : needs) {
      if (!need.hasAdminAccess()) {
        ordinary.add(need);
      } else if (!addAll(new Matching(), needs.stream().filter(other -> other.claim() == need.claim()).toList())) {
        return false;
      }
    }
    return addAll(new Matching(), ordinary);
  }

  /** A shareable device can serve each request once, so the requests compete only for the other devices. */
  private boolean addAll(Matching matching, List<Need> needs) {
    for (Need need : needs) {
      BitSet exclusive = need.devices().intersects(shareable) ? Places.without(need.devices(), shareable) : need.devices();
      int shared = need.devices().cardinality() - exclusive.cardinality();
      if (!matching.add(exclusive, need.count() - shared)) {
        return false;
      }
    }
    return true;
  }

  private boolean haveDistinctValues(List<Need> needs) {
    Map<AttributeValues, List<Need>> byConstraint = new LinkedHashMap<>();
    for (Need need : needs) {
      for (AttributeValues constraint : need.constraints()) {
        if (constraint.isDistinct() && constraint.isCountable()) {
          byConstraint.computeIfAbsent(constraint, _ -> new ArrayList<>()).add(need);
        }
      }
    }
    return byConstraint.entrySet().stream().allMatch(entry -> haveValues(entry.getKey(), entry.getValue()))
        && (byConstraint.isEmpty() || haveDevicesOfDistinctValues(byConstraint, needs));
  }

  /** Matches the needs under one constraint with values instead of devices. */
  private static boolean haveValues(AttributeValues constraint, List<Need> needs) {
    Matching matching = new Matching();
    for (Need need : needs) {
      BitSet values = new BitSet();
      need.devices().stream().forEach(place -> values.set(constraint.firstValue(place)));
      if (!matching.add(values, need.count())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Counts several constraints together, such as those of four claims that each need a virtual function of every NIC. Each value of a
   * constraint takes one of its devices. If the constraint has more values than it needs, the surplus takes dummy slots instead.
   */
  private boolean haveDevicesOfDistinctValues(Map<AttributeValues, List<Need>> byConstraint, List<Need> needs) {
    Matching matching = new Matching();
    List<Need> uncounted = new ArrayList<>(needs.stream().filter(need -> !need.hasAdminAccess()).toList());
    int firstDummy = places;
    for (AttributeValues constraint : byConstraint.keySet()) {
      List<Need> group =
          uncounted.stream().filter(need -> need.constraints().contains(constraint) && !need.devices().intersects(shareable)).toList();
      group.forEach(uncounted::remove);
      Map<Integer, BitSet> byValue = new LinkedHashMap<>();
      group.forEach(need -> need.devices().stream()
          .forEach(place -> byValue.computeIfAbsent(constraint.firstValue(place), _ -> new BitSet()).set(place)));
      int surplus = byValue.size() - group.stream().mapToInt(Need::count).sum();
      for (BitSet slots : byValue.values()) {
        slots.set(firstDummy, firstDummy + surplus);
        if (!matching.add(slots, 1)) {
          return false;
        }
      }
      firstDummy += surplus;
    }
    return addAll(matching, uncounted);
  }
}
