package io.berth.scheduler.internal.cycle;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The generator of a scheduler that was given none. No run can repeat its numbers, so it does not matter how many a choice draws. */
public final class UnseededRandom implements RandomGenerator {
  private final SplittableRandom numbers = new SplittableRandom();

  @Override
  public long nextLong() {
    return numbers.nextLong();
  }
}
