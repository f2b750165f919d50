package io.berth.objects.internal.gpus;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;

/** An exact fraction in lowest terms. The denominator must be positive. */
public record Ratio(BigInteger numerator, BigInteger denominator) {
  public static final Ratio ZERO = of(0, 1);
  static final Ratio ONE = of(1, 1);
  static final int DECIMALS = 6;

  public Ratio {
    BigInteger divisor = numerator.gcd(denominator);
    numerator = numerator.divide(divisor);
    denominator = denominator.divide(divisor);
  }

  static Ratio of(long numerator, long denominator) {
    return new Ratio(BigInteger.valueOf(numerator), BigInteger.valueOf(denominator));
  }

  /** Returns the mean of the fractions that these amounts are of the positive totals with the same names; 0 without such a total. */
  static Ratio meanFraction(Map<String, BigInteger> amounts, Map<String, BigInteger> totals) {
    Ratio sum = ZERO;
    int count = 0;
    for (Map.Entry<String, BigInteger> total : totals.entrySet()) {
      if (total.getValue().signum() > 0) {
        sum = sum.plus(new Ratio(amounts.getOrDefault(total.getKey(), BigInteger.ZERO).min(total.getValue()), total.getValue()));
        count++;
      }
    }
    return count == 0 ? ZERO : sum.times(of(1, count));
  }

  public Ratio plus(Ratio other) {
    return new Ratio(numerator.multiply(other.denominator).add(other.numerator.multiply(denominator)),
        denominator.multiply(other.denominator));
  }

  Ratio times(Ratio other) {
    return new Ratio(numerator.multiply(other.numerator), denominator.multiply(other.denominator));
  }

  /** Returns the value in whole millionths, without trailing zeros after the point. */
  public BigDecimal roundedDown() {
    BigDecimal value = new BigDecimal(numerator).divide(new BigDecimal(denominator), DECIMALS, RoundingMode.DOWN).stripTrailingZeros();
    return value.setScale(Math.max(0, value.scale()), RoundingMode.UNNECESSARY);
  }
}
