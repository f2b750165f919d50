package io.berth.dynamicresources.scenarios;

import static io.berth.testkit.DeviceFixtures.claim;

import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.stream.Stream;

/** Additions to the testkit's device fixtures. */
final class DeviceObjects {
  private DeviceObjects() {}

  /** Claims of one device of the class {@code gpu} each. */
  static ResourceClaim[] claims(String... names) {
    return Stream.of(names).map(name -> claim(name, "gpu", 1)).toArray(ResourceClaim[]::new);
  }

  /** A device that is ready when its driver says so, or broken. */
  static Device prepared(String name) {
    return new DeviceBuilder().withName(name).withBindingConditions("Ready").withBindingFailureConditions("Broken").build();
  }
}
