package io.berth.dynamicresources.allocator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Refutes a set of needs by counting. It applies the {@link DeviceBound} and the {@link SupplyBound} to all needs, and then to each value
 * of each {@code matchAttribute}.
 *
 * <p>The needs under such a constraint are a <em>group</em>, and get all their devices from one value. A value on which the group fails
 * the counts is useless to it, so the group loses that value's devices: a GPU whose NIC is full is no candidate for a pair of both. Equal
 * groups are also counted together: if 8 pairs are open, the numbers of pairs that fit on each PCIe root must add up to 8.
 */
final class Bounds {
  private final DeviceBound devices;
  private final SupplyBound supplies;
  private final Effort effort;

  /** The positions of a constraint's needs in the list of all needs, and these needs. */
  private record Group(List<Integer> positions, List<Need> needs) {

    List<Integer> counts() {
      return needs.stream().map(Need::count).toList();
    }

    boolean needsAtLeast(List<Integer> counts) {
      return IntStream.range(0, counts.size()).allMatch(i -> needs.get(i).count() >= counts.get(i));
    }
  }

  /** Equal for groups that differ at most in their counts. */
  private record Shape(List<BitSet> devicesByValue, List<Object> needs) {}

  Bounds(Survey survey, int places, Effort effort) {
    this.devices = new DeviceBound(survey.shareable(), places);
    this.supplies = new SupplyBound(survey.supplies(), survey.shareable(), effort);
    this.effort = effort;
  }

  /** Returns the needs without the devices that are part of no solution, or {@code null} if there is no solution. */
  @Nullable List<Need> narrow(List<Need> needs) throws SearchAborted {
    List<Need> before = needs;
    while (passCounts(before)) {
      List<Need> after = new ArrayList<>(before);
      for (Map.Entry<Shape, List<Group>> alike : groupsByShape(before).entrySet()) {
        if (!findValues(alike.getValue(), alike.getKey().devicesByValue, after)) {
          return null;
        }
      }
      if (after.equals(before)) {
        return before;
      }
      before = after;
    }
    return null;
  }

  private boolean passCounts(List<Need> needs) throws SearchAborted {
    effort.spend(needs.stream().mapToInt(need -> need.count() + 2 * need.constraints().size() + 1).sum());
    return devices.holds(needs) && supplies.holds(needs);
  }

  /** Returns the groups that have not chosen a device yet. The others have lost the devices of other values already. */
  private static Map<Shape, List<Group>> groupsByShape(List<Need> needs) {
    Map<AttributeValues, List<Integer>> positions = new LinkedHashMap<>();
    for (int i = 0; i < needs.size(); i++) {
      for (AttributeValues constraint : needs.get(i).constraints()) {
        if (!constraint.isDistinct() && constraint.isCountable() && constraint.state().depth() == 0 && needs.get(i).count() > 0) {
          positions.computeIfAbsent(constraint, _ -> new ArrayList<>()).add(i);
        }
      }
    }
    Map<Shape, List<Group>> shapes = new LinkedHashMap<>();
    positions.forEach((constraint, members) -> {
      Group group = new Group(members, members.stream().map(needs::get).toList());
      Shape shape = new Shape(constraint.devicesByValue(), group.needs.stream().map(Bounds::shapeOf).toList());
      List<Group> alike = shapes.computeIfAbsent(shape, _ -> new ArrayList<>());
      // Two constraints on one need must not count it twice.
      if (alike.stream().flatMap(other -> other.positions.stream()).noneMatch(members::contains)) {
        alike.add(group);
      }
    });
    return shapes;
  }

  /** Returns everything that the counts read of a need, except its count. Claims matter only beside admin access. */
  private static Object shapeOf(Need need) {
    return List.of(need.devices(), need.drawKey(), need.hasAdminAccess() ? need.claim() : -1,
        need.constraints().stream().filter(AttributeValues::isDistinct).toList());
  }

  /**
   * Returns whether the values have room for all groups of a shape, and removes the devices of useless values from {@code all}. A larger
   * group also counts as a smaller one.
   */
  private boolean findValues(List<Group> alike, List<BitSet> devicesByValue, List<Need> all) throws SearchAborted {
    Set<List<Integer>> sizes = new LinkedHashSet<>(alike.stream().map(Group::counts).toList());
    for (List<Integer> size : sizes) {
      List<Group> groups = alike.stream().filter(group -> group.needsAtLeast(size)).toList();
      BitSet useful = new BitSet();
      int missing = groups.size();
      for (BitSet value : devicesByValue) {
        int fitting = countFitting(groups.subList(0, Math.max(1, missing)), size, value);
        missing -= fitting;
        if (fitting > 0) {
          useful.or(value);
        }
      }
      if (missing > 0) {
        return false;
      }
      groups.forEach(group -> group.positions.forEach(position -> all.set(position, all.get(position).within(useful))));
    }
    return true;
  }

  /** Returns how many of the equal groups pass the counts together on the devices of one value. */
  private int countFitting(List<Group> groups, List<Integer> size, BitSet value) throws SearchAborted {
    List<Need> together = new ArrayList<>();
    for (int fitting = 0; fitting < groups.size(); fitting++) {
      for (int i = 0; i < size.size(); i++) {
        together.add(groups.get(fitting).needs.get(i).within(value).withCount(size.get(i)));
      }
      if (!passCounts(together)) {
        return fitting;
      }
    }
    return groups.size();
  }
}
