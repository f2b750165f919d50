package io.berth.conformance.histories.dra;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.Seen;
import io.berth.conformance.histories.dra.NaiveClaim.NaiveWish;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The physical GPUs that the claims of a history take, in millionths. It knows how histories publish them: a device without units is one
 * GPU, a pool's units are one more, and a share takes its part of a device's memory.
 */
public final class NaiveCharges {
  /** One GPU. */
  public static final long ONE = 1_000_000;

  private final List<Published> devices = new ArrayList<>();
  private final Map<String, DeviceClass> classes = new HashMap<>();
  private final Collection<ResourceClaim> claims;
  private final Collection<DeviceTaintRule> rules;

  /** The least that is rightly charged, and whether nothing else is right. */
  public record Charge(long least, boolean exact) {
    static final Charge UNKNOWN = new Charge(0, false);
    /** An allocated GPU whose slice is gone is still in use, but its size is not known. */
    static final Charge PART_OF_A_GPU = new Charge(1, false);

    Charge plus(Charge other) {
      return new Charge(least + other.least, exact && other.exact);
    }
  }

  /** A device that takes {@code units} of its pool's {@code poolUnits}, which are 0 while their slice is missing. */
  private record Published(String pool, Device bean, long units, long poolUnits) {
    boolean isGpu() {
      return !PoolSpec.isNetwork(pool);
    }

    /** A partition may cost more than its units, because it can keep others from the rest. */
    Charge chargeFor(@Nullable Long memory) {
      long all = NaiveClaim.thousandths(requireNonNull(bean.getCapacity().get(DeviceSpec.MEMORY)).getValue());
      long share = memory == null || !Boolean.TRUE.equals(bean.getAllowMultipleAllocations()) ? ONE : ONE * memory / all;
      if (!isGpu() || units == 0) {
        return new Charge(isGpu() ? share : 0, true);
      }
      return new Charge(poolUnits == 0 ? 0 : share * Math.min(units, poolUnits) / poolUnits, false);
    }
  }

  public NaiveCharges(Seen seen) {
    claims = seen.all(ResourceKind.RESOURCE_CLAIMS);
    rules = seen.all(ResourceKind.DEVICE_TAINT_RULES);
    seen.all(ResourceKind.DEVICE_CLASSES).forEach(each -> classes.put(each.getMetadata().getName(), each));
    seen.all(ResourceKind.RESOURCE_SLICES).stream().map(ResourceSlice::getSpec)
        .collect(Collectors.groupingBy(slice -> slice.getPool().getName())).forEach(this::addPool);
  }

  private void addPool(String pool, List<ResourceSliceSpec> slices) {
    long generation = slices.stream().mapToLong(slice -> slice.getPool().getGeneration()).max().orElseThrow();
    List<ResourceSliceSpec> newest = slices.stream().filter(slice -> slice.getPool().getGeneration() == generation).toList();
    long poolUnits = newest.stream().flatMap(slice -> slice.getSharedCounters().stream())
        .mapToLong(set -> NaiveClaim.thousandths(requireNonNull(set.getCounters().get(PoolSpec.UNITS)).getValue())).sum();
    newest.stream().flatMap(slice -> slice.getDevices().stream()).forEach(device -> devices.add(new Published(pool, device,
        device.getConsumesCounters().stream()
            .mapToLong(use -> NaiveClaim.thousandths(requireNonNull(use.getCounters().get(PoolSpec.UNITS)).getValue()))
            .sum(),
        poolUnits)));
  }

  /** Returns the GPUs that the driver publishes for a node, whose pool has the node's name. */
  public long publishedOn(String node) {
    List<Published> own = devices.stream().filter(device -> device.pool.equals(node)).toList();
    return ONE * (own.stream().filter(device -> device.units == 0).count() + (own.stream().anyMatch(device -> device.units > 0) ? 1 : 0));
  }

  /** Returns those of a node's GPUs of which taints close each device to new pods. */
  public long taintedOn(String node) {
    List<Published> closed = devices.stream().filter(device -> device.pool.equals(node) && isOnTaintedGpu(device)).toList();
    return ONE
        * (closed.stream().filter(device -> device.units == 0).count() + (closed.stream().anyMatch(device -> device.units > 0) ? 1 : 0));
  }

  private boolean isOnTaintedGpu(Published device) {
    return devices.stream().filter(other -> other.equals(device) || (other.pool.equals(device.pool) && other.units > 0 && device.units > 0))
        .allMatch(other -> NaivePool.taints(PoolSpec.driver(other.pool) + "/" + other.pool, other.bean, rules).stream()
            .anyMatch(taint -> List.of("NoSchedule", "NoExecute").contains(taint.getEffect())));
  }

  /** Returns the part of a claim's charge that is on such GPUs. */
  public long taintedPartOf(ResourceClaim claim) {
    return !Devices.isAllocated(claim) ? 0 : Devices.of(claim).stream().filter(result -> !Boolean.TRUE.equals(result.getAdminAccess()))
        .filter(result -> devices.stream()
            .anyMatch(device -> device.pool.equals(result.getPool()) && device.bean.getName().equals(result.getDevice())
                && isOnTaintedGpu(device)))
        .mapToLong(result -> of(result).least).sum();
  }

  /** Returns the charge of a claim. Before its allocation, that is the cheapest devices that it can get. */
  public Charge of(ResourceClaim claim) {
    if (Devices.isAllocated(claim)) {
      return Devices.of(claim).stream().filter(result -> !Boolean.TRUE.equals(result.getAdminAccess())).map(this::of)
          .reduce(new Charge(0, true), Charge::plus);
    }
    List<DeviceRequest> requests = claim.getSpec().getDevices().getRequests();
    if (!classes.keySet().containsAll(NaiveClaim.classes(requests))) {
      return Charge.UNKNOWN;
    }
    return NaiveClaim.of(requests, List.of(), classes).requests().stream()
        .map(wishes -> cheapest(wishes.stream().map(this::of).toList())).reduce(new Charge(0, true), Charge::plus);
  }

  private Charge of(DeviceRequestAllocationResult result) {
    return devices.stream().filter(device -> device.pool.equals(result.getPool()) && device.bean.getName().equals(result.getDevice()))
        .findFirst().map(device -> device.chargeFor(Devices.share(result)))
        .orElse(PoolSpec.isNetwork(result.getPool()) ? Charge.UNKNOWN : Charge.PART_OF_A_GPU);
  }

  private Charge of(NaiveWish wish) {
    if (wish.admin()) {
      return new Charge(0, true);
    }
    List<Published> liked = devices.stream().filter(device -> wish.likes(device.bean)).toList();
    List<Published> usable = liked.stream().filter(device -> wish.takes(device.bean) != null).toList();
    Charge one = cheapest(usable.stream().map(device -> device.chargeFor(wish.takes(device.bean))).toList());
    return new Charge(one.least * Math.max(1, wish.count()),
        one.exact && one.least > 0 && wish.count() != NaiveClaim.ALL && usable.size() == liked.size());
  }

  private static Charge cheapest(List<Charge> charges) {
    LongSummaryStatistics range = charges.stream().mapToLong(Charge::least).summaryStatistics();
    return charges.isEmpty()
        ? Charge.UNKNOWN
        : new Charge(range.getMin(), range.getMin() == range.getMax() && charges.stream().allMatch(Charge::exact));
  }

  /** Returns whether each unit of the pod's extended resource is one whole GPU, whether a device plugin or a class provides it. */
  public boolean hasWholeGpus(Pod pod) {
    ResourceClaim special = Devices.special(pod, claims);
    boolean byClass = special != null || Devices.ofGpus(classes.values()) != null;
    return !byClass || (devices.stream().allMatch(device -> device.isGpu() && device.units == 0) && (special == null || of(special).exact));
  }

  /** Returns whether the claim provides the extended resources of a pod, which are counted by themselves. */
  public static boolean isForExtendedResources(ResourceClaim claim) {
    return Devices.isSpecial(claim);
  }
}
