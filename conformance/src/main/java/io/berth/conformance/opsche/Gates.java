package io.berth.conformance.opsche;

import java.io.PrintStream;
import java.util.Locale;

/** A list of checks that prints and counts each result. */
public final class Gates {
  private final PrintStream out;
  private int passed;
  private int failed;
  private int knownMisses;

  /** Creates an empty list. */
  public Gates(PrintStream out) {
    this.out = out;
  }

  /** Prints PASS or FAIL and the formatted text. */
  public void check(boolean holds, String what, Object... figures) {
    out.println((holds ? "PASS " : "FAIL ") + String.format(Locale.ROOT, what, figures));
    if (holds) {
      passed++;
    } else {
      failed++;
    }
  }

  /** Prints KNOWN MISS and the formatted text, for a documented result outside its range. It counts neither as passed nor as failed. */
  public void knownMiss(String what, Object... figures) {
    out.println("KNOWN MISS " + String.format(Locale.ROOT, what, figures));
    knownMisses++;
  }

  /** Returns the number of failed checks. */
  public int failed() {
    return failed;
  }

  /** Prints the totals. */
  public void close() {
    String misses = knownMisses == 0 ? "" : ", " + knownMisses + (knownMisses == 1 ? " known miss" : " known misses");
    out.println(passed + " passed, " + failed + " failed" + misses);
  }
}
