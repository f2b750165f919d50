package io.berth.benchmarks.simulate;

import java.io.IOException;

/** One use of Berth on an input that is ready. It throws if the answer is not the expected one, and can be run repeatedly. */
@FunctionalInterface
interface Work extends AutoCloseable {
  void run() throws IOException, InterruptedException;

  @Override
  default void close() {}

  static void require(boolean isExpected, Object answer) {
    if (!isExpected) {
      throw new IllegalStateException("unexpected answer: " + answer);
    }
  }
}
