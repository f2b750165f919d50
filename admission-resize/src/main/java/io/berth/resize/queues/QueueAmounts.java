package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuNames;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exact amounts of resources, with GPUs of all kinds added up as one decimal number. Immutable. */
public final class QueueAmounts {
  /** Zero of every resource. */
  public static final QueueAmounts ZERO = new QueueAmounts(Resources.EMPTY, BigDecimal.ZERO);

  private static final String NVIDIA_GPU = "nvidia.com/gpu";

  private final Resources resources;
  private final BigDecimal gpus;

  private QueueAmounts(Resources resources, BigDecimal gpus) {
    this.resources = resources;
    this.gpus = gpus;
  }

  /** Returns these amounts. The usual extended resources of GPUs count as GPUs, and a MIG device such as {@code mig-3g.20gb} as 3. */
  public static QueueAmounts of(Resources resources) {
    return of(resources, GpuNames.USUAL.count(resources));
  }

  static QueueAmounts of(Resources resources, BigDecimal gpus) {
    return new QueueAmounts(resources, gpus);
  }

  /** Returns amounts of CPU and memory. */
  public static QueueAmounts of(long milliCpu, long memoryBytes) {
    return of(Resources.builder().add(ResourceName.CPU, milliCpu).add(ResourceName.MEMORY, memoryBytes).build());
  }

  /** Reads a resource list of a queue's status, where {@code nvidia.com/gpu} may be a fraction. */
  static QueueAmounts ofResourceList(@Nullable Map<String, Quantity> list) {
    Map<String, Quantity> whole = new HashMap<>(requireNonNullElse(list, Map.of()));
    Quantity shared = whole.remove(NVIDIA_GPU);
    QueueAmounts amounts = of(Resources.of(whole));
    return shared == null ? amounts : amounts.plusGpus(new BigDecimal(ExactQuantity.of(shared).times(1_000_000).exactMilliValueCeil(), 9));
  }

  Resources resources() {
    return resources;
  }

  /** Returns the amount in thousandths of a core, bytes or GPUs. */
  public BigDecimal get(QueueResource resource) {
    return switch (resource) {
      case CPU -> decimal(ResourceName.CPU);
      case MEMORY -> decimal(ResourceName.MEMORY);
      case GPU -> gpus;
    };
  }

  private BigDecimal decimal(ResourceName name) {
    long amount = resources.get(name);
    return amount == Long.MAX_VALUE || amount == Long.MIN_VALUE ? new BigDecimal(resources.getExact(name)) : BigDecimal.valueOf(amount);
  }

  /** Returns the sum. */
  public QueueAmounts plus(QueueAmounts other) {
    return other.isZero() ? this : new QueueAmounts(resources.plus(other.resources), gpus.add(other.gpus));
  }

  /** Returns the difference, which may be negative. */
  public QueueAmounts minus(QueueAmounts other) {
    if (equals(other)) {
      return ZERO;
    }
    return other.isZero() ? this : new QueueAmounts(resources.minus(other.resources), gpus.subtract(other.gpus));
  }

  /** Returns these amounts with additional GPUs that no container requests, such as fractions and claimed devices. */
  public QueueAmounts plusGpus(BigDecimal more) {
    return more.signum() == 0 ? this : new QueueAmounts(resources, gpus.add(more));
  }

  /** Returns whether every amount is zero. */
  public boolean isZero() {
    return gpus.signum() == 0 && resources.isEmpty();
  }

  /** Returns whether there is more of a resource that queues bound. */
  boolean exceeds(QueueAmounts other) {
    return Stream.of(QueueResource.values()).anyMatch(resource -> get(resource).compareTo(other.get(resource)) > 0);
  }

  /** Returns the resources that queues bound, with zero for each negative amount. */
  QueueAmounts atLeastZero() {
    return of(Math.max(0, resources.get(ResourceName.CPU)), Math.max(0, resources.get(ResourceName.MEMORY)))
        .plusGpus(gpus.max(BigDecimal.ZERO));
  }

  boolean anyNegative() {
    return gpus.signum() < 0 || resources.get(ResourceName.CPU) < 0 || resources.get(ResourceName.MEMORY) < 0;
  }

  /** Returns the resource list for a queue's status. Fractions and claimed GPUs are part of {@code nvidia.com/gpu}. */
  public Map<String, Quantity> toResourceList() {
    Map<String, BigDecimal> amounts = new TreeMap<>();
    resources.names().forEach(name -> amounts.put(name.name(), new BigDecimal(resources.getExact(name), name.isMilli() ? 3 : 0)));
    BigDecimal unnamedGpus = gpus.subtract(of(resources).gpus);
    if (unnamedGpus.signum() > 0) {
      amounts.merge(NVIDIA_GPU, unnamedGpus, BigDecimal::add);
    }
    Map<String, Quantity> list = new TreeMap<>();
    amounts.forEach((name, amount) -> list.put(name, new Quantity(amount.stripTrailingZeros().toPlainString())));
    return list;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof QueueAmounts that && resources.equals(that.resources) && gpus.compareTo(that.gpus) == 0;
  }

  @Override
  public int hashCode() {
    return resources.hashCode() * 31 + gpus.stripTrailingZeros().hashCode();
  }

  @Override
  public String toString() {
    return resources + (gpus.signum() == 0 ? "" : " with " + QueueResource.GPU.format(gpus) + " GPUs in all");
  }
}
