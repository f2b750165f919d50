package io.berth.resize.fairshare;

import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An exact amount of each {@link QueueResource}, in that resource's unit. Immutable.
 *
 * <p>Every pop of a pod compares dozens of these. Each amount is therefore kept as the nearest double, and as a decimal only if a double
 * cannot hold one of them. Rounding keeps the order, so the decimals are needed only for ties.
 */
public final class ShareAmounts {
  /** Zero of every resource. */
  public static final ShareAmounts ZERO = new ShareAmounts(0, 0, 0, null);

  public static final List<QueueResource> RESOURCES = List.of(QueueResource.values());

  /** Larger than any number in a queue's spec. Its double is infinite. */
  static final BigDecimal UNLIMITED = new BigDecimal("1e400");

  private static final double WHOLE_BELOW = 0x1p53;

  private final double cpu;
  private final double memory;
  private final double gpu;
  private final @Nullable Decimals decimals;

  private record Decimals(BigDecimal cpu, BigDecimal memory, BigDecimal gpu) {}

  private ShareAmounts(double cpu, double memory, double gpu, @Nullable Decimals decimals) {
    this.cpu = cpu;
    this.memory = memory;
    this.gpu = gpu;
    this.decimals = decimals;
  }

  private static boolean fitsDouble(BigDecimal amount) {
    return Math.abs(amount.doubleValue()) < WHOLE_BELOW
        ? amount.scale() <= 0 || amount.stripTrailingZeros().scale() <= 0
        : amount.compareTo(UNLIMITED) == 0;
  }

  private static ShareAmounts of(BigDecimal cpu, BigDecimal memory, BigDecimal gpu) {
    boolean fits = fitsDouble(cpu) && fitsDouble(memory) && fitsDouble(gpu);
    return new ShareAmounts(cpu.doubleValue(), memory.doubleValue(), gpu.doubleValue(), fits ? null : new Decimals(cpu, memory, gpu));
  }

  /** Returns the function's amount for each resource. */
  public static ShareAmounts of(Function<QueueResource, BigDecimal> amounts) {
    return of(amounts.apply(QueueResource.CPU), amounts.apply(QueueResource.MEMORY), amounts.apply(QueueResource.GPU));
  }

  /** Returns the CPU, memory and GPUs among these amounts. */
  public static ShareAmounts of(QueueAmounts amounts) {
    return amounts.isZero() ? ZERO : of(amounts.get(QueueResource.CPU), amounts.get(QueueResource.MEMORY), amounts.get(QueueResource.GPU));
  }

  /** Returns the amount of one resource. */
  public BigDecimal get(QueueResource resource) {
    if (decimals == null) {
      return Double.isInfinite(rounded(resource)) ? UNLIMITED : BigDecimal.valueOf((long) rounded(resource));
    }
    return switch (resource) {
      case CPU -> decimals.cpu;
      case MEMORY -> decimals.memory;
      case GPU -> decimals.gpu;
    };
  }

  /** Returns the nearest double. */
  double rounded(QueueResource resource) {
    return switch (resource) {
      case CPU -> cpu;
      case MEMORY -> memory;
      case GPU -> gpu;
    };
  }

  public ShareAmounts plus(ShareAmounts other) {
    var sum = new ShareAmounts(cpu + other.cpu, memory + other.memory, gpu + other.gpu, null);
    return isExact(sum, other) ? sum : of(resource -> get(resource).add(other.get(resource)));
  }

  public ShareAmounts minus(ShareAmounts other) {
    var rest = new ShareAmounts(cpu - other.cpu, memory - other.memory, gpu - other.gpu, null);
    return isExact(rest, other) ? rest : of(resource -> get(resource).subtract(other.get(resource)));
  }

  /** Returns whether the doubles have given the exact result for these amounts and the others. */
  private boolean isExact(ShareAmounts result, ShareAmounts other) {
    return decimals == null && other.decimals == null
        && Math.abs(result.cpu) + Math.abs(result.memory) + Math.abs(result.gpu) < WHOLE_BELOW;
  }

  public boolean has(QueueResource resource) {
    return exceeds(ZERO, resource);
  }

  public boolean exceeds(ShareAmounts bound, QueueResource resource) {
    boolean undecided = (decimals != null || bound.decimals != null) && rounded(resource) == bound.rounded(resource);
    return undecided ? get(resource).compareTo(bound.get(resource)) > 0 : rounded(resource) > bound.rounded(resource);
  }

  public boolean isWithin(ShareAmounts bound) {
    return cpu <= bound.cpu && memory <= bound.memory && gpu <= bound.gpu
        && ((decimals == null && bound.decimals == null) || excess(bound) == null);
  }

  /** Returns a resource that is above the bound, or {@code null}. GPUs are named first, since they are usually the scarce one. */
  public @Nullable QueueResource excess(ShareAmounts bound) {
    if (exceeds(bound, QueueResource.GPU)) {
      return QueueResource.GPU;
    }
    if (exceeds(bound, QueueResource.CPU)) {
      return QueueResource.CPU;
    }
    return exceeds(bound, QueueResource.MEMORY) ? QueueResource.MEMORY : null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ShareAmounts that && isWithin(that) && that.isWithin(this);
  }

  @Override
  public int hashCode() {
    return Objects.hash(cpu, memory, gpu);
  }

  @Override
  public String toString() {
    return RESOURCES.stream().map(resource -> resource + " " + resource.format(get(resource))).collect(Collectors.joining(", "));
  }
}
