package io.berth.scenario.internal.profile;

import io.berth.dynamicresources.DeviceHolds;
import io.berth.framework.Handle;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.internal.PluginSupport;
import java.util.List;

/** Gives scenarios kube-scheduler's default profile. */
public final class DefaultPluginSupport implements PluginSupport {
  @Override
  public Profile defaultProfile() {
    return DefaultProfile.profile();
  }

  @Override
  public List<String> heldDevices(Handle handle, String podUid) {
    return DeviceHolds.of(handle).all().stream()
        .filter(hold -> hold.pod().uid().equals(podUid))
        .flatMap(hold -> hold.devices().stream())
        .map(device -> device.pool() + "/" + device.device())
        .toList();
  }
}
