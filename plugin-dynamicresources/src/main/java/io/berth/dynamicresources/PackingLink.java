package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.internal.DeviceOrder;
import io.berth.framework.model.PodInfo;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The link between one profile's {@link DynamicResources} and {@link GpuPacking}. Either may be missing, or be created first. */
final class PackingLink {
  private final DeviceManager manager;
  private @Nullable TrialClaims trial;
  private @Nullable Function<PodInfo, DeviceOrder> orders;

  PackingLink(DeviceManager manager) {
    this.manager = manager;
  }

  void follow(TrialClaims claims) {
    trial = claims;
  }

  /** Returns the allocated devices, with the changes of a trial in progress. */
  AllocatedState allocated() {
    return trial == null ? manager.allocated() : trial.allocated();
  }

  void orderBy(Function<PodInfo, DeviceOrder> orderOfPod) {
    orders = orderOfPod;
  }

  boolean isPacking() {
    return orders != null;
  }

  /** Returns the order of devices for the pod, or {@code null} for upstream's. */
  @Nullable DeviceOrder orderFor(PodInfo pod) {
    return orders == null ? null : orders.apply(pod);
  }
}
