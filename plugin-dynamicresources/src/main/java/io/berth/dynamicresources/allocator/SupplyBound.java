package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.allocator.Supplies.Draw;
import io.berth.dynamicresources.allocator.Supplies.Supply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The bound on shared counters and capacities. It makes two counts for a set of needs.
 *
 * <ul>
 *   <li><b>Devices.</b> A bin gives at most as many devices as its scarcest supply allows, if the smallest are taken first. Eight GPUs of
 *       80 GiB give 16 shares of 30 GiB and not 17, although 160 GiB stay unused.
 *   <li><b>Amounts.</b> The least that the needs take of a kind must be left in all bins together. Eight shares of 50 GiB and nine of
 *       30 GiB take more than 640 GiB.
 * </ul>
 *
 * <p>Small needs, and needs with bins of their own, would hide a shortage of the others. So the counts are repeated for the needs from each
 * size upwards, and for the needs within each need's bins.
 */
final class SupplyBound {
  private final Supplies supplies;
  private final BitSet shareable;
  private final Effort effort;
  private final Amounts[] offered;

  /** Equal needs, counted as one. */
  private final class Demand {
    private final Need need;
    private final BitSet bins = new BitSet();
    /** By kind: the amounts that one need would take with each of its devices, ascending. */
    private final double[][] amounts;
    private int needs;
    private int count;

    Demand(Need need) {
      this.need = need;
      int[] places = need.devices().stream().toArray();
      this.amounts = new double[supplies.kinds()][places.length];
      for (int i = 0; i < places.length; i++) {
        Draw draw = need.drawOn(places[i]);
        for (int s = 0; draw != null && s < draw.amounts.length; s++) {
          bins.set(draw.supplies.get(s).bin());
          amounts[draw.supplies.get(s).kind()][i] += draw.amounts[s];
        }
      }
      Arrays.stream(amounts).forEach(Arrays::sort);
    }

    double size(int kind) {
      return amounts[kind][0];
    }

    /** Returns the sum of the smallest amounts. Each need can take a shareable device once. */
    double leastOf(int kind) {
      int uses = need.devices().intersects(shareable) ? needs : 1;
      double sum = 0;
      for (int i = 0; i < count && i / uses < amounts[kind].length; i++) {
        sum += amounts[kind][i / uses];
      }
      return sum;
    }
  }

  /** The amounts that the candidates would take of one supply. */
  private static final class Amounts {
    private double[] values = new double[4];
    private int size;
    /** How many of them belong to devices that are counted in the supply's bin. */
    private int ofOwnBin;

    void add(double amount, int times, boolean isOwnBin) {
      if (values.length < size + times) {
        values = Arrays.copyOf(values, 2 * (size + times));
      }
      Arrays.fill(values, size, size + times, amount);
      size += times;
      ofOwnBin += isOwnBin ? times : 0;
    }

    /** Sorts the amounts, and returns how many fit at most. */
    int mostWithin(double left) {
      Arrays.sort(values, 0, size);
      int fitting = 0;
      for (double sum = 0; fitting < size && sum + values[fitting] <= left; fitting++) {
        sum += values[fitting];
      }
      return fitting;
    }

    double sumOfLargest(int count) {
      double sum = 0;
      for (int i = size - count; i < size; i++) {
        sum += values[i];
      }
      return sum;
    }
  }

  SupplyBound(Supplies supplies, BitSet shareable, Effort effort) {
    this.supplies = supplies;
    this.shareable = shareable;
    this.effort = effort;
    this.offered = IntStream.range(0, supplies.size()).mapToObj(_ -> new Amounts()).toArray(Amounts[]::new);
  }

  /** Returns false only if the needs cannot be met together. */
  boolean holds(List<Need> needs) throws SearchAborted {
    if (supplies.size() == 0) {
      return true;
    }
    for (List<Demand> rivals : setsOfRivals(demandsOf(needs))) {
      if (!suffice(rivals)) {
        return false;
      }
    }
    return true;
  }

  private List<Demand> demandsOf(List<Need> needs) throws SearchAborted {
    Map<Object, Demand> demands = new LinkedHashMap<>();
    for (Need need : needs) {
      if (need.count() > 0 && !need.hasAdminAccess()) {
        Demand demand = demands.computeIfAbsent(List.of(need.drawKey(), need.devices()), _ -> new Demand(need));
        effort.spend(demand.needs == 0 ? need.devices().cardinality() : 1);
        demand.needs++;
        demand.count += need.count();
      }
    }
    return demands.values().stream().filter(demand -> !demand.bins.isEmpty()).toList();
  }

  private Set<List<Demand>> setsOfRivals(List<Demand> demands) throws SearchAborted {
    Set<List<Demand>> neighbours = new LinkedHashSet<>(List.of(demands));
    for (Demand demand : demands) {
      neighbours.add(demands.stream().filter(other -> Places.without(other.bins, demand.bins).isEmpty()).toList());
    }
    Set<List<Demand>> sets = new LinkedHashSet<>();
    for (List<Demand> all : neighbours) {
      effort.spend(all.size() * all.size() * supplies.kinds());
      for (Demand smallest : all) {
        for (int k = 0; k < supplies.kinds(); k++) {
          int kind = k;
          sets.add(all.stream().filter(other -> other.size(kind) >= smallest.size(kind)).toList());
        }
      }
    }
    return sets;
  }

  private boolean suffice(List<Demand> rivals) throws SearchAborted {
    int devices = offerCandidates(rivals);
    effort.spend(devices + supplies.size());
    // By bin: how many of its candidates cannot be taken, whichever are chosen.
    int[] surplus = new int[supplies.bins()];
    double[] usable = new double[supplies.kinds()];
    for (int number = 0; number < offered.length; number++) {
      Amounts amounts = offered[number];
      if (amounts.size > 0) {
        Supply supply = supplies.get(number);
        double left = supply.left();
        int fitting = amounts.mostWithin(left);
        surplus[supply.bin()] = Math.max(surplus[supply.bin()], amounts.ofOwnBin - fitting);
        usable[supply.kind()] += Math.min(left, Supplies.roundedUp(amounts.sumOfLargest(fitting)));
      }
    }
    boolean enoughDevices = rivals.stream().mapToInt(demand -> demand.count).sum() <= devices - IntStream.of(surplus).sum();
    return enoughDevices && IntStream.range(0, usable.length)
        .noneMatch(kind -> rivals.stream().mapToDouble(demand -> demand.leastOf(kind)).sum() > usable[kind]);
  }

  /** Fills {@link #offered}, and returns the number of candidates. A shareable device is a candidate once for each need. */
  private int offerCandidates(List<Demand> rivals) {
    for (Amounts amounts : offered) {
      amounts.size = 0;
      amounts.ofOwnBin = 0;
    }
    int candidates = 0;
    BitSet counted = new BitSet();
    for (Demand demand : rivals) {
      BitSet devices = Places.without(demand.need.devices(), counted);
      for (int place = devices.nextSetBit(0); place >= 0; place = devices.nextSetBit(place + 1)) {
        int times = shareable.get(place) ? demand.needs : 1;
        candidates += times;
        Draw draw = demand.need.drawOn(place);
        for (int s = 0; draw != null && s < draw.amounts.length; s++) {
          Supply supply = draw.supplies.get(s);
          offered[supply.number()].add(draw.amounts[s], times, supply.bin() == draw.bin());
        }
      }
      counted.or(Places.without(devices, shareable));
    }
    return candidates;
  }
}
