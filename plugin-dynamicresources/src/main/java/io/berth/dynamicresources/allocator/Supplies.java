package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.internal.allocator.CapacityDemand;
import io.berth.dynamicresources.internal.slices.CounterUse;
import io.berth.dynamicresources.internal.slices.PoolAccess;
import io.berth.dynamicresources.internal.slices.PoolModel;
import io.berth.dynamicresources.internal.slices.PoolView;
import io.berth.dynamicresources.slices.DeviceUsage;
import io.berth.framework.resource.ExactQuantity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The shared counters and the capacities of shared devices on a node, in one form. Each is a <em>supply</em>.
 *
 * <p>A supply belongs to a <em>bin</em>, which is its counter set or its shared device. It also has a <em>kind</em>, within which amounts
 * are added up: the memory of all GPUs is one kind, and so are {@code memory-slice-0} to {@code memory-slice-7}. Every grouping would give
 * valid bounds; this one gives tight ones for the names that drivers use.
 *
 * <p>Amounts are doubles, in billionths. What is left is rounded up by far more than their error, so that rounding refutes nothing.
 */
final class Supplies {
  private static final double TOLERANCE = 1e-9;
  private static final long BILLION = 1_000_000_000;
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");

  private final Candidates candidates;
  private final List<Supply> all = new ArrayList<>();
  private final Map<Key, Supply> byKey = new HashMap<>();
  private final Map<Key, Integer> bins = new HashMap<>();
  private final Map<String, Integer> kinds = new HashMap<>();

  /** A counter or a capacity, with dense numbers for itself, its bin and its kind. */
  record Supply(int number, int bin, int kind, DoubleSupplier remainder) {

    /** Returns what is left beside the search's choices, or slightly more. */
    double left() {
      double left = remainder.getAsDouble();
      return Double.isNaN(left) ? Double.POSITIVE_INFINITY : Math.max(0, left); // NaN comes from amounts beyond the range of doubles
    }
  }

  /** What a request takes with one device. */
  static final class Draw {
    final List<Supply> supplies;
    final double[] amounts;
    /** The exact demand, if the device is shared. */
    final @Nullable CapacityDemand demand;

    private Draw(List<Supply> supplies, double[] amounts, @Nullable CapacityDemand demand) {
      this.supplies = supplies;
      this.amounts = amounts;
      this.demand = demand;
    }

    /** Returns the one bin in which the device is counted, also if it draws on a second counter set. */
    int bin() {
      return supplies.get(0).bin;
    }

    /** Returns the smaller amounts of two draws on the same device. */
    Draw min(Draw other) {
      double[] least = new double[amounts.length];
      for (int i = 0; i < least.length; i++) {
        least[i] = Math.min(amounts[i], other.amounts[i]);
      }
      return new Draw(supplies, least, null);
    }
  }

  /** A part of a pool or of a shared device, by its name or number. */
  private record Key(Object owner, Object part) {}

  Supplies(Candidates candidates) {
    this.candidates = candidates;
  }

  int size() {
    return all.size();
  }

  int bins() {
    return bins.size();
  }

  int kinds() {
    return kinds.size();
  }

  Supply get(int number) {
    return all.get(number);
  }

  /** Returns what a whole device takes of counters; {@code null} if it takes nothing, or if its pool's amounts exceed 64 bits. */
  @Nullable Draw ofCounters(int pool, int index) {
    PoolView view = candidates.pools().get(pool);
    PoolModel model = view.model();
    CounterUse use = model.counterUse(view.number(index));
    Map<Integer, Long> taken = use == null || !PoolAccess.hasLongCounters(model) ? Map.of() : PoolAccess.amounts(use);
    List<Supply> supplies = new ArrayList<>();
    double[] amounts = new double[taken.size()];
    taken.forEach((counter, amount) -> {
      String name = PoolAccess.counterName(model, counter);
      double unit = PoolAccess.unit(model, counter);
      amounts[supplies.size()] = amount == 0 ? 0 : amount * unit;
      supplies.add(supply(new Key(model, counter), () -> {
        int slash = name.indexOf('/');
        return create(new Key(model, name.substring(0, slash)), name.substring(slash + 1),
            () -> roundedUp(candidates.budget(pool).left(counter) * unit));
      }));
    });
    return supplies.isEmpty() ? null : new Draw(supplies, amounts, null);
  }

  /** Returns what a share takes of a device's capacities, or {@code null} if it has none. Only the first share takes counters. */
  @Nullable Draw ofShare(int pool, int index, CapacityDemand demand, DeviceUsage usage) {
    int place = candidates.place(pool, index);
    List<Supply> supplies = new ArrayList<>();
    double[] amounts = new double[demand.amounts().length];
    for (int i = 0; i < amounts.length; i++) {
      int capacity = i;
      String name = demand.capacities().get(i).name();
      amounts[i] = billionths(demand.amounts()[i]);
      supplies.add(supply(new Key(place, capacity), () -> {
        double atStart = roundedUp(billionths(demand.left(usage, capacity)));
        return create(new Key(place, ""), name, () -> {
          ExactQuantity[] given = candidates.given(place);
          return given == null ? atStart : atStart - billionths(given[capacity]);
        });
      }));
    }
    return supplies.isEmpty() ? null : new Draw(supplies, amounts, demand);
  }

  private Supply supply(Key key, Supplier<Supply> creation) {
    return byKey.computeIfAbsent(key, _ -> creation.get());
  }

  private Supply create(Key bin, String name, DoubleSupplier remainder) {
    int kind = kinds.computeIfAbsent(DIGITS.matcher(name).replaceAll(""), _ -> kinds.size());
    Supply supply = new Supply(all.size(), bins.computeIfAbsent(bin, _ -> bins.size()), kind, remainder);
    all.add(supply);
    return supply;
  }

  static double roundedUp(double amount) {
    return amount * (1 + TOLERANCE);
  }

  private static double billionths(ExactQuantity amount) {
    return amount.times(BILLION).exactValueCeil().doubleValue();
  }
}
