package io.berth.queues.internal.reasons;

import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

/** Amounts and times as sentences have them. */
public final class Figures {
  private static final BigDecimal GIB = BigDecimal.valueOf(1L << 30);
  private static final int NAMES_IN_BRACKETS = 3;

  private Figures() {}

  /** Returns text such as {@code 8 GPUs}, {@code 0.5 CPUs} or {@code 16 GiB of memory}. */
  static String amount(QueueResource resource, BigDecimal amount) {
    String number = number(resource, amount);
    return resource == QueueResource.MEMORY ? number + " of memory" : number + " " + resource + (number.equals("1") ? "" : "s");
  }

  /** Returns the amount of the scarcest resource that a job requests. */
  static String amount(QueueAmounts demand) {
    return amount(scarcest(demand), demand.get(scarcest(demand)));
  }

  public static QueueResource scarcest(QueueAmounts demand) {
    return Stream.of(QueueResource.GPU, QueueResource.CPU).filter(resource -> demand.get(resource).signum() > 0).findFirst()
        .orElse(QueueResource.MEMORY);
  }

  /** Returns an amount without the name of its resource. */
  static String number(QueueResource resource, BigDecimal amount) {
    return switch (resource) {
      case GPU -> plain(amount);
      case CPU -> plain(amount.movePointLeft(3));
      case MEMORY -> plain(amount.divide(GIB, MathContext.DECIMAL64)) + " GiB";
    };
  }

  private static String plain(BigDecimal number) {
    return number.setScale(3, RoundingMode.HALF_UP).stripTrailingZeros().toPlainString();
  }

  /** Returns text such as {@code node a} or {@code nodes a, b and 3 more}. */
  static String nodes(List<String> names, int most) {
    return named("node", names, most);
  }

  static String named(String noun, List<String> names, int most) {
    return noun + (names.size() == 1 ? " " : "s ") + listed(names, most);
  }

  private static String listed(List<String> names, int most) {
    return String.join(", ", names.subList(0, Math.min(most, names.size())))
        + (names.size() > most ? " and " + (names.size() - most) + " more" : "");
  }

  /** Returns text such as {@code (a, b)} after a space, or the empty string if there is no name. */
  static String inBrackets(Stream<String> names) {
    List<String> all = names.filter(name -> name != null && !name.isEmpty()).distinct().toList();
    return all.isEmpty() ? "" : " (" + listed(all, NAMES_IN_BRACKETS) + ")";
  }

  static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
