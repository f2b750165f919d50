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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A device as a part of a physical GPU, and two measures of an allocation of it. Immutable, and equal for devices that cost the same on the
 * same node.
 *
 * <p>A share of a shareable device <i>holds</i> the mean of its fractions of the device's capacities. A capacity of which a claim takes
 * nothing by default is left out, unless all are such. With four shares and optional memory, four claims fill the GPU, so each holds 0.25.
 * The shares of one GPU never hold more than 1, so this is the measure for the room on a node.
 *
 * <p>A queue is <i>charged</i> what the share holds, and at least its fraction of the device's memory. Otherwise one of those four claims
 * could take all memory for 0.25. The charges for one GPU may therefore add up to more than 1.
 *
 * @param node the device's node, or the empty string if several nodes can use it
 * @param size the GPUs that the whole device stands for, which is 0 for a device that is no GPU
 * @param capacities by name without a domain
 */
public record GpuPart(String node, Ratio size, boolean shareable, Map<String, Capacity> capacities) {
  /** The charge for a share that consumes nothing, so that a limit of 0 admits none. */
  private static final BigDecimal LEAST = BigDecimal.valueOf(1, Ratio.DECIMALS);
  private static final Pattern MEMORY = Pattern.compile("(?i).*(mem|memory|vram|hbm)([-_.]?(size|total|capacity|in|bytes|[kmgt]i?b?))*");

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

  /** Returns whether a capacity or counter has the name of a GPU's memory, which may end in a unit. */
  static boolean isMemory(String name) {
    return MEMORY.matcher(name).matches();
  }

  static BigInteger milli(@Nullable Quantity quantity) {
    return quantity == null ? BigInteger.ZERO : ExactQuantity.of(quantity).exactMilliValueCeil().max(BigInteger.ZERO);
  }

  /** Returns the capacities that a request would consume, or {@code null} if the device is too small for it. */
  public @Nullable Map<String, BigInteger> consumedBy(Map<String, BigInteger> requested) {
    Map<String, BigInteger> taken = new HashMap<>();
    capacities.forEach((name, capacity) -> taken.put(name, capacity.takenBy(requested.get(name))));
    boolean fits = taken.keySet().containsAll(requested.keySet()) && capacities.entrySet().stream()
        .allMatch(capacity -> taken.getOrDefault(capacity.getKey(), BigInteger.ZERO).compareTo(capacity.getValue().value) <= 0);
    return fits ? taken : null;
  }

  /** Returns the GPUs that an allocation is charged, rounded down to millionths. */
  public BigDecimal charge(Map<String, BigInteger> consumed) {
    if (size.equals(Ratio.ZERO)) {
      return BigDecimal.ZERO;
    }
    BigDecimal charge = held(consumed).roundedDown().max(LEAST);
    for (Map.Entry<String, Capacity> capacity : capacities.entrySet()) {
      if (shareable && isMemory(capacity.getKey())) {
        Ratio ofMemory = Ratio.meanFraction(consumed, Map.of(capacity.getKey(), capacity.getValue().value));
        charge = charge.max(size.times(ofMemory).roundedDown());
      }
    }
    return charge;
  }

  /** Returns the GPUs that an allocation holds. One that lists no consumed capacity has the whole device. */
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
