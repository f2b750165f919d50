package io.berth.queues.internal.fairshare;

import static java.util.Objects.requireNonNullElse;

import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The division of one resource among siblings: first quotas, then for each priority the surplus by weight and the leftover units. Parts
 * of the surplus are rounded down to whole units. The leftover units go to the largest rounded-off fraction, and then to the older queue.
 */
final class SiblingDivision {
  private static final Comparator<Part> LARGER_CUT_OFF =
      (a, b) -> b.cutOff.multiply(a.cutOffDivisor).compareTo(a.cutOff.multiply(b.cutOffDivisor));

  private final QueueResource resource;
  private final BigDecimal total;
  private final BigDecimal k;
  private final List<Part> parts = new ArrayList<>();
  private BigDecimal rest;

  private static final class Part {
    final QueueInfo queue;
    final BigDecimal weight;
    final BigDecimal pastUsage;
    BigDecimal wanted;
    BigDecimal share = BigDecimal.ZERO;
    BigDecimal cutOff = BigDecimal.ZERO;
    BigDecimal cutOffDivisor = BigDecimal.ONE;

    Part(QueueInfo queue, BigDecimal weight, BigDecimal pastUsage, BigDecimal wanted) {
      this.queue = queue;
      this.weight = weight;
      this.pastUsage = pastUsage;
      this.wanted = wanted;
    }
  }

  SiblingDivision(QueueResource resource, BigDecimal total, BigDecimal k) {
    this.resource = resource;
    this.total = total;
    this.k = k;
    this.rest = total;
  }

  /** Adds a queue and gives it its quota, even if the quotas exceed the total. */
  void add(QueueInfo queue, BigDecimal request, BigDecimal pastUsage) {
    var part = new Part(queue, queue.weight(resource), pastUsage, request.min(QueueShare.bound(queue, Bound.LIMIT, resource)));
    parts.add(part);
    give(part, requireNonNullElse(queue.bound(Bound.QUOTA, resource), total));
  }

  /** Divides the surplus, and returns the shares in the order in which the queues were added. */
  List<BigDecimal> finish() {
    Map<Integer, List<Part>> byPriority = new TreeMap<>(Comparator.reverseOrder());
    parts.forEach(part -> byPriority.computeIfAbsent(part.queue.priority(), priority -> new ArrayList<>()).add(part));
    for (List<Part> peers : byPriority.values()) {
      boolean again = true;
      while (again && rest.signum() > 0) {
        again = round(peers.stream().filter(part -> part.wanted.signum() > 0 && part.weight.signum() > 0).toList());
      }
      peers.stream().filter(part -> part.cutOff.signum() > 0)
          .sorted(LARGER_CUT_OFF.thenComparing(part -> part.queue, QueueShare.OLDER_FIRST))
          .forEachOrdered(part -> give(part, rest.min(BigDecimal.ONE)));
    }
    return parts.stream().map(part -> part.share).toList();
  }

  /** Offers each queue its part of the rest, and returns whether one wanted less. Amounts are scaled by the sum of the weights. */
  private boolean round(List<Part> wanting) {
    BigDecimal plainSum = sum(wanting, part -> part.weight);
    Function<Part, BigDecimal> weight =
        part -> part.weight.add(k.multiply(part.weight.subtract(part.pastUsage.multiply(plainSum)))).max(BigDecimal.ZERO);
    BigDecimal weights = sum(wanting, weight);
    if (weights.signum() == 0) {
      return false;
    }
    BigDecimal surplus = rest;
    boolean again = false;
    for (Part part : wanting) {
      BigDecimal offer = surplus.multiply(weight.apply(part));
      int wantsMore = part.wanted.multiply(weights).compareTo(offer);
      again |= wantsMore < 0;
      give(part, wantsMore > 0 ? roundDown(part, offer, weights) : part.wanted);
    }
    return again;
  }

  private static BigDecimal roundDown(Part part, BigDecimal dividend, BigDecimal divisor) {
    BigDecimal whole = dividend.divide(divisor, 0, RoundingMode.FLOOR);
    BigDecimal cutOff = dividend.subtract(whole.multiply(divisor));
    if (cutOff.signum() > 0) {
      part.cutOff = cutOff;
      part.cutOffDivisor = divisor;
    }
    return whole;
  }

  private void give(Part part, BigDecimal atMost) {
    BigDecimal amount = atMost.min(part.wanted).max(BigDecimal.ZERO);
    part.share = part.share.add(amount);
    part.wanted = part.wanted.subtract(amount);
    rest = rest.subtract(amount);
  }

  private static BigDecimal sum(List<Part> parts, Function<Part, BigDecimal> term) {
    return parts.stream().map(term).reduce(BigDecimal.ZERO, BigDecimal::add);
  }
}
