package io.berth.dynamicresources.internal;

import io.berth.dynamicresources.allocator.TakenDevices;
import io.berth.dynamicresources.slices.DeviceId;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.framework.model.PodInfo;
import java.util.Map;
import java.util.Set;

/**
 * The part of a nominated pod's hold that pods on other nodes could take: devices in pools that several nodes reach.
 *
 * @param devices the held devices, by the UID of the holder's claim
 * @param awaitedClaims the UIDs of the victims' claims whose devices the holder counts on
 */
public record WideHold(PodInfo holder, Map<String, TakenDevices> devices, Set<String> awaitedClaims) {
  /** Returns whether any of the devices is in a pool that is not one node's alone. Through counters, it may then affect other nodes. */
  public static boolean isWide(TakenDevices taken, DevicePools pools) {
    for (DeviceId device : taken.ids()) {
      Set<String> nodes = pools.nodesOf(device.poolId());
      if (nodes == null || nodes.size() > 1) {
        return true;
      }
    }
    return false;
  }
}
