package io.berth.testkit.internal;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Sizes a test that goes through many cases. An ordinary build runs a tenth of them. {@code scripts/sweeps} finds the tests that import this
 * class, and runs all their cases.
 */
public final class Sweep {
  private static final int STRIDE = 10;

  private Sweep() {}

  /** Returns whether all cases run. Only then can a test assert what they cover together. */
  public static boolean isWhole() {
    return Boolean.getBoolean("berth.sweep");
  }

  /** Returns how many of so many cases to run, which is at least one. */
  public static int share(int cases) {
    return isWhole() ? cases : (cases + STRIDE - 1) / STRIDE;
  }

  /** Returns the cases to run, evenly spaced from the first. */
  public static <T> List<T> share(List<T> cases) {
    return isWhole() ? cases : IntStream.range(0, share(cases.size())).mapToObj(i -> cases.get(i * STRIDE)).toList();
  }
}
