package io.berth.resize.admission;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigInteger;
import java.util.List;
import java.util.function.BinaryOperator;

/** Exact amounts of the two resources that a resize can change. */
record Size(BigInteger milliCpu, BigInteger memory) {
  static final Size ZERO = new Size(BigInteger.ZERO, BigInteger.ZERO);
  static final List<QueueResource> RESOURCES = List.of(QueueResource.CPU, QueueResource.MEMORY);

  static Size of(Resources resources) {
    return new Size(resources.getExact(ResourceName.CPU), resources.getExact(ResourceName.MEMORY));
  }

  static Size of(QueueAmounts amounts) {
    return new Size(amounts.get(QueueResource.CPU).toBigInteger(), amounts.get(QueueResource.MEMORY).toBigInteger());
  }

  /** Returns {@code max(this - base, 0)} for each resource. */
  Size above(Size base) {
    return combine(base, (mine, theirs) -> mine.subtract(theirs).max(BigInteger.ZERO));
  }

  Size combine(Size other, BinaryOperator<BigInteger> function) {
    return new Size(function.apply(milliCpu, other.milliCpu), function.apply(memory, other.memory));
  }

  boolean isZero() {
    return milliCpu.signum() == 0 && memory.signum() == 0;
  }

  QueueAmounts amounts() {
    return QueueAmounts.of(Resources.builder().add(ResourceName.CPU, milliCpu).add(ResourceName.MEMORY, memory).build());
  }
}
