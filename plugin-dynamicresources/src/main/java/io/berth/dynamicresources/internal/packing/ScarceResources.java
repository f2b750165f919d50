package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.allocator.PackingAccess;
import io.berth.dynamicresources.internal.slices.PoolView;
import io.berth.dynamicresources.internal.slices.SliceAccess;
import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.gpus.GpuNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The extended resources, drivers and device classes that count as GPUs. */
final class ScarceResources {
  private final GpuNames named;
  private final DeviceState devices;
  private final Handle handle;
  private final Map<String, Boolean> classes = new HashMap<>();
  private Object checkedPools = new Object();

  ScarceResources(GpuNames named, DeviceState devices, Handle handle) {
    this.named = named;
    this.devices = devices;
    this.handle = handle;
  }

  boolean includes(ResourceName name) {
    return name.isExtended() && named.isResource(name);
  }

  boolean includes(PoolView pool) {
    return named.isDriver(pool.id().driver());
  }

  /** Returns whether the class selects a GPU of some node. Its name says nothing: NVIDIA's class of partitions is mig.nvidia.com. */
  boolean includesClass(String name) {
    return classes.computeIfAbsent(name, this::selectsGpu);
  }

  private boolean selectsGpu(String className) {
    for (NodeInfo node : handle.snapshot().nodes()) {
      for (PoolView pool : SliceAccess.get().poolsFor(devices.pools(), node.name(), node.labels()).pools()) {
        if (includes(pool) && IntStream.range(0, pool.size())
            .anyMatch(i -> PackingAccess.classSelects(devices.allocator(), className, pool.device(i)))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Checks the classes without GPUs again if slices or nodes have changed, and returns whether one of them has GPUs now. */
  boolean findNewClasses() {
    Object version = List.of(devices.pools().version(), handle.snapshot().nodes().size());
    if (version.equals(checkedPools)) {
      return false;
    }
    checkedPools = version;
    return classes.entrySet().removeIf(known -> !known.getValue() && selectsGpu(known.getKey()));
  }

  void forgetClasses() {
    classes.clear();
  }
}
