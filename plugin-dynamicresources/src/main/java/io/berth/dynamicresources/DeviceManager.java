package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.ClaimWrites;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.Reservations;
import io.berth.dynamicresources.internal.allocator.AllocatorAccess;
import io.berth.dynamicresources.internal.cel.CelAccess;
import io.berth.dynamicresources.internal.cel.CelDevice;
import io.berth.dynamicresources.internal.cel.CelEvaluationException;
import io.berth.dynamicresources.internal.cel.CompiledSelector;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.dynamicresources.internal.claims.DeviceBooks;
import io.berth.dynamicresources.internal.nomination.NominationFeature;
import io.berth.dynamicresources.slices.DeviceId;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.devices.DeviceTotals;
import io.berth.services.internal.SchedulerServices;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What all profiles of a scheduler share: the claims, what is allocated or about to be, the published devices, the classes. Each is an
 * index that events and the scheduler's own writes keep up to date; a cycle takes the immutable values as they are. Owned by the
 * scheduler's own thread.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dra_manager.go (DefaultDRAManager), v1.38.0-rc.0.
 */
final class DeviceManager implements DeviceBooks, DeviceState {
  private final ClaimTracker claims = new ClaimTracker(this);
  private final WrittenClaims specialClaims = new WrittenClaims();
  private final CelCompiler cel = new CelCompiler(CelFeatures.STORED);
  private final Allocator allocator;
  private final SliceFeed slices;
  private final DoublyOfferedGpus doublyOffered;
  private final Lister<DeviceClass> classes;
  private final ClaimRelease release;
  private final Reservations reservations;
  private final DevicePreemption preemption;
  private final NodeChanges changes;
  private final Map<String, PackingLink> links = new HashMap<>();
  private final SharedDeviceRules rules = new SharedDeviceRules(this::selects);
  private AllocatedState allocated;

  private DeviceManager(Handle handle) {
    SchedulerServices services = SchedulerServices.of(handle);
    FeatureGates gates = handle.featureGates();
    Features features = Features.of(gates);
    RandomGenerator random = handle.random();
    classes = handle.lister(ResourceKind.DEVICE_CLASSES);
    allocator = AllocatorAccess.get().allocator(features, this::deviceClass, cel, () -> shareId(random), services.queueRules);
    allocated = AllocatedState.empty(gates.enabled(FeatureGates.DRA_CONSUMABLE_CAPACITY));
    slices = new SliceFeed(handle, features, this::selects);
    doublyOffered = DoublyOfferedGpus.watch(handle);
    claims.addListener(specialClaims);
    release = new ClaimRelease(claims, specialClaims::of, handle, services.room);
    changes = handle.nodeChanges();
    reservations = new Reservations(new ClaimWrites(handle), claims);
    preemption = gates.enabled(FeatureGates.DRA_PREEMPTION) ? NominationFeature.create(handle, services, this) : DevicePreemption.DISABLED;
    handle.informer(ResourceKind.RESOURCE_CLAIMS)
        .addHandler(new EarlyReleases(handle, services.rules, claims, new ClaimFeed(claims, handle.publisher())));
    services.deviceRules.provide(rules);
  }

  SharedDeviceRules rules() {
    return rules;
  }

  private boolean selects(String expression, String driver, Device device) {
    CompiledSelector selector = CelAccess.get().selector(cel, expression);
    try {
      return selector.error() == null && selector.matches(CelDevice.of(driver, device));
    } catch (CelEvaluationException e) {
      return false; // Filter reports the failure for the pod
    }
  }

  /** The scheduler's one manager. */
  static DeviceManager of(Handle handle) {
    return handle.shared(DeviceManager.class, () -> new DeviceManager(handle));
  }

  private static String shareId(RandomGenerator random) {
    long version4 = random.nextLong() & ~0xf000L | 0x4000L;
    long variant2 = random.nextLong() >>> 2 | Long.MIN_VALUE;
    return new UUID(version4, variant2).toString();
  }

  @Override
  public ClaimTracker claims() {
    return claims;
  }

  @Override
  public Allocator allocator() {
    return allocator;
  }

  @Override
  public ClaimRelease release() {
    return release;
  }

  @Override
  public Reservations reservations() {
    return reservations;
  }

  PackingLink linkOf(String profile) {
    return links.computeIfAbsent(profile, name -> new PackingLink(this));
  }

  DoublyOfferedGpus doublyOffered() {
    return doublyOffered;
  }

  WrittenClaims specialClaims() {
    return specialClaims;
  }

  DevicePreemption preemption() {
    return preemption;
  }

  @Override
  public DevicePools pools() {
    return slices.pools();
  }

  @Override
  public AllocatedState allocated() {
    return allocated;
  }

  /** How many devices nodes have, and how many of these are allocated or about to be. */
  DeviceTotals totals() {
    return new PoolTotals(pools(), allocated, cel);
  }

  NodeResourceDevices nodeResourceDevices() {
    return slices.nodeResourceDevices();
  }

  /** The class of this name, or {@code null}. */
  @Nullable DeviceClass deviceClass(String name) {
    return classes.get("", name);
  }

  @Override
  public void book(ClaimAllocation allocation) {
    allocated = allocated.with(allocation.taken());
    changed(allocation);
  }

  @Override
  public void release(ClaimAllocation allocation) {
    allocated = allocated.without(allocation.taken());
    changed(allocation);
  }

  @Override
  public void touch(ClaimAllocation allocation) {
    changed(allocation);
  }

  /** Filter may say something else of the nodes that can use these devices. */
  private void changed(ClaimAllocation allocation) {
    for (DeviceId device : allocation.taken().ids()) {
      Set<String> nodes = pools().nodesOf(device.poolId());
      if (nodes == null) {
        changes.allChanged();
        return;
      }
      nodes.forEach(changes::changed);
    }
  }

  @Override
  public void arrived(ClaimInfo claim, ClaimAllocation allocation) {
    if (release.isOfPodsOnTheirWayOut(claim)) {
      touch(allocation);
    }
  }
}
