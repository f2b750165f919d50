package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.devices.SelectorEvaluator;
import io.berth.objects.internal.gpus.GpuNames;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answers of the plugins for devices to the other modules. The defaults are those of a scheduler without these plugins. For the
 * scheduler's thread.
 */
public interface DeviceRules {
  DeviceRules NONE = new DeviceRules() {};

  /** As {@link SelectorEvaluator#matches}. By default, every expression selects every device. */
  default boolean selects(String expression, String driver, Device device) {
    return true;
  }

  /** Returns the allocation of each claim of a placed pod, in the order of its claims. It works in a trial and in the cluster. */
  default List<AllocationResult> devicesOf(PodInfo placed) {
    return List.of();
  }

  /** Returns the GPUs of a placed pod by their usual names. Each allocated device counts as a whole one. */
  default double usualGpusOf(PodInfo placed) {
    long devices = devicesOf(placed).stream().flatMap(claim -> Stream.ofNullable(claim.getDevices()))
        .flatMap(allocated -> allocated.getResults().stream()).filter(device -> GpuNames.USUAL.isDriver(device.getDriver())).count();
    return GpuNames.USUAL.count(placed.resources().onNode()).doubleValue() + (double) devices;
  }

  /** Returns whether the pod is not bound, and its claims may take resources of its node: see {@link SizeByNode}. */
  default boolean isSizedByNode(PodInfo pod) {
    return false;
  }

  /** Returns whether the pod, or a pending member of its gang, {@link #isSizedByNode}. */
  default boolean isJobSizedByNode(PodInfo pod) {
    return false;
  }

  /** Returns the profile's measure for keeping servers on few nodes, or {@code null} if it places servers like other pods. */
  default @Nullable ServerPacking serverPackingOf(String profile) {
    return null;
  }
}
