package io.berth.resize.queues;

import java.math.BigDecimal;
import java.util.Locale;

/** A resource that queues bound, in the order in which bounds are checked. */
public enum QueueResource {
  /** Counted in thousandths of a core. */
  CPU("CPU", "m", 0),
  /** Counted in bytes. A queue's spec has it in 10<sup>6</sup> bytes. */
  MEMORY("memory", "", 6),
  /** Counted in devices, with fractions. */
  GPU("GPU", "", 0);

  private final String word;
  private final String suffix;
  private final int specExponent;

  QueueResource(String word, String suffix, int specExponent) {
    this.word = word;
    this.suffix = suffix;
    this.specExponent = specExponent;
  }

  /** Returns the resource's key in a queue's {@code spec.resources}. */
  public String key() {
    return word.toLowerCase(Locale.ROOT);
  }

  /** Formats an amount as KAI's messages do: {@code 4000m}, plain bytes, or {@code 0.3}. */
  public String format(BigDecimal amount) {
    return (amount.scale() != 0 ? amount.stripTrailingZeros() : amount).toPlainString() + suffix;
  }

  BigDecimal fromSpecUnit(BigDecimal amount) {
    return amount.movePointRight(specExponent);
  }

  @Override
  public String toString() {
    return word;
  }
}
