package io.berth.dynamicresources.internal.packing;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable vector over the dimensions of one {@link GpuLayout}. */
final class Amounts {
  private final long[] values;

  /** Takes over the array. */
  Amounts(long[] values) {
    this.values = values;
  }

  int size() {
    return values.length;
  }

  long get(int dimension) {
    return values[dimension];
  }

  /** Returns how often the demand fits into these amounts, up to a limit. */
  long timesFor(Amounts demand, long limit) {
    long times = limit;
    for (int i = 0; i < values.length; i++) {
      if (demand.values[i] > 0) {
        times = Math.min(times, Math.max(0, values[i]) / demand.values[i]);
      }
    }
    return times;
  }

  /** Subtracts a demand that {@linkplain #timesFor fits} so many times. */
  Amounts minus(Amounts demand, long times) {
    long[] left = new long[values.length];
    Arrays.setAll(left, i -> values[i] - demand.values[i] * times);
    return new Amounts(left);
  }

  /** Returns the mean share of the totals in a range of dimensions, from 0 to 1. Dimensions without a total do not count. */
  double shareOf(Amounts totals, int from, int to) {
    double sum = 0;
    int counted = 0;
    for (int i = from; i < to; i++) {
      if (totals.values[i] > 0) {
        sum += (double) Math.max(0, values[i]) / (double) totals.values[i];
        counted++;
      }
    }
    return counted == 0 ? 0 : sum / counted;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Amounts amounts && Arrays.equals(values, amounts.values);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(values);
  }
}
