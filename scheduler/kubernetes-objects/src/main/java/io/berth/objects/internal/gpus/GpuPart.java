package io.berth.objects.internal.gpus;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequestPolicy;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequestPolicyRange;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A device as a part of a physical GPU, and the charge for an allocation of it. A share of a shareable device costs the mean of its
 * fractions of the device's capacities. Charges are rounded down to millionths, so those of one GPU never add up to more than 1.
 * Immutable, and equal for devices that cost the same on the same node.
 *
 * <p>A capacity of which a claim takes nothing by default is left out, unless all are such. With four shares and optional memory, four
 * claims fill the GPU, so each costs 0.25.
 *
 * @param node the device's node, or the empty string if several nodes can use it
 * @param size the GPUs that the whole device stands for
 * @param capacities by name without a domain
 */
public record GpuPart(String node, Ratio size, boolean shareable, Map<String, Capacity> capacities) {
  /** The charge for a share that consumes nothing, so that a limit of 0 admits none. */
  private static final BigDecimal LEAST = BigDecimal.valueOf(1, Ratio.DECIMALS);

  /** One capacity of a device, in thousandths, with the policy that rounds requests up. */
  public record Capacity(BigInteger value, @Nullable CapacityRequestPolicy policy) {
    boolean isOptional() {
      return takenBy(null).signum() == 0;
    }

    BigInteger takenBy(@Nullable BigInteger requested) {
      if (requested == null) {
        return policy == null || policy.getDefault() == null ? value : milli(policy.getDefault());
      }
      if (policy == null) {
        return requested;
      }
      CapacityRequestPolicyRange range = policy.getValidRange();
      if (range == null || range.getMin() == null) {
        return requireNonNullElse(policy.getValidValues(), List.<Quantity>of()).stream().map(GpuPart::milli)
            .filter(valid -> valid.compareTo(requested) >= 0).findFirst().orElse(requested);
      }
      BigInteger least = milli(range.getMin());
      BigInteger step = milli(range.getStep()).max(BigInteger.ONE);
      return requested.max(least).add(least.subtract(requested.max(least)).mod(step));
    }
  }

  static GpuPart of(Device device, String node, Ratio size) {
    Map<String, Capacity> capacities = new HashMap<>();
    requireNonNullElse(device.getCapacity(), Map.<String, DeviceCapacity>of())
        .forEach((name, given) -> capacities.put(withoutDomain(name), new Capacity(milli(given.getValue()), given.getRequestPolicy())));
    return new GpuPart(node, size, Boolean.TRUE.equals(device.getAllowMultipleAllocations()), Map.copyOf(capacities));
  }

  /** Reads the capacities that a claim requests or has consumed, in the form that the other methods take. */
  public static Map<String, BigInteger> amounts(@Nullable Map<String, Quantity> given) {
    Map<String, BigInteger> amounts = new HashMap<>();
    requireNonNullElse(given, Map.<String, Quantity>of()).forEach((name, amount) -> amounts.put(withoutDomain(name), milli(amount)));
    return Map.copyOf(amounts);
  }

  static String withoutDomain(String name) {
    return name.substring(name.indexOf('/') + 1);
  }

  static BigInteger milli(@Nullable Quantity quantity) {
    return quantity == null ? BigInteger.ZERO : ExactQuantity.of(quantity).exactMilliValueCeil().max(BigInteger.ZERO);
  }

  /** Returns the GPUs that a request for these capacities would be charged, or {@code null} if the device is too small for it. */
  public @Nullable BigDecimal chargeForRequest(Map<String, BigInteger> requested) {
    Map<String, BigInteger> taken = new HashMap<>();
    capacities.forEach((name, capacity) -> taken.put(name, capacity.takenBy(requested.get(name))));
    boolean fits = taken.keySet().containsAll(requested.keySet()) && capacities.entrySet().stream()
        .allMatch(capacity -> taken.getOrDefault(capacity.getKey(), BigInteger.ZERO).compareTo(capacity.getValue().value) <= 0);
    return fits ? charge(taken) : null;
  }

  /** Returns the GPUs that an allocation is charged. One that lists no consumed capacity has the whole device. */
  public BigDecimal charge(Map<String, BigInteger> consumed) {
    return held(consumed).roundedDown().max(LEAST);
  }

  /** As {@link #charge}, without rounding. */
  public Ratio held(Map<String, BigInteger> consumed) {
    if (!shareable || (consumed.isEmpty() && !capacities.isEmpty())) {
      return size;
    }
    Map<String, BigInteger> totals = new HashMap<>();
    boolean allOptional = capacities.values().stream().allMatch(Capacity::isOptional);
    capacities.forEach((name, capacity) -> {
      if (allOptional || !capacity.isOptional()) {
        totals.put(name, capacity.value);
      }
    });
    return size.times(Ratio.meanFraction(consumed, totals));
  }
}
