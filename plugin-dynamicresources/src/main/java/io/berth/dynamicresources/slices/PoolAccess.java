package io.berth.dynamicresources.slices;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The parts of pools that packing uses.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Javadoc accepts the tag on a type
public final class PoolAccess {
  private PoolAccess() {}

  /** Returns whether the pool's counters fit into 64 bits, so that the amounts of this class are valid. */
  public static boolean hasLongCounters(PoolModel model) {
    return model.untouched().exactFree() == null;
  }

  /** Returns the numbers of the counter sets that a device draws on. */
  public static List<Integer> sets(CounterUse use) {
    return use.memberships().stream().map(CounterUse.Membership::set).toList();
  }

  /** Returns the amounts that a device draws, by the numbers of the counters. */
  public static Map<Integer, Long> amounts(CounterUse use) {
    Map<Integer, Long> amounts = new LinkedHashMap<>();
    for (int i = 0; i < use.size(); i++) {
      amounts.put(use.counter(i), use.amount(i));
    }
    return amounts;
  }

  /** Returns the amount that is left of a counter. */
  public static long free(PoolLedger ledger, int counter) {
    return ledger.free()[counter];
  }

  /**
   * Returns the pools with the ranked devices first. Other devices keep their order, and pools with binding conditions stay last.
   *
   * @param ranks the devices to try first, the lowest number first
   */
  public static NodePools sorted(NodePools pools, Map<Device, Integer> ranks) {
    Comparator<Device> byRank = Comparator.comparingInt(device -> ranks.getOrDefault(device, Integer.MAX_VALUE));
    List<PoolView> views = new ArrayList<>();
    for (PoolView pool : pools.pools()) {
      views.add(pool.reordered(
          IntStream.range(0, pool.size()).boxed().sorted(Comparator.comparing(pool::device, byRank)).mapToInt(i -> i).toArray()));
    }
    views.sort(Comparator.comparing(PoolView::hasBindingConditions)
        .thenComparingInt(pool -> pool.size() == 0 ? Integer.MAX_VALUE : ranks.getOrDefault(pool.device(0), Integer.MAX_VALUE)));
    return new NodePools(views, pools.error());
  }
}
