package io.berth.testkit;

import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClassBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import java.util.stream.Stream;

/**
 * Device classes, slices and claims for tests, meant to be imported statically. A pod uses a claim with {@link PodFixture#claims}. For
 * other fields, call {@code edit()} on the result.
 */
public final class DeviceFixtures {
  /** The driver of all slices that this class creates. */
  public static final String DRIVER = "gpu.example.com";

  private DeviceFixtures() {}

  /** Returns a class that selects every device. */
  public static DeviceClass deviceClass(String name) {
    return new DeviceClassBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().endSpec().build();
  }

  /** Returns a class whose devices pods can also request as this extended resource, such as {@code example.com/gpu}. */
  public static DeviceClass deviceClass(String name, String extendedResource) {
    return deviceClass(name).edit().editSpec().withExtendedResourceName(extendedResource).endSpec().build();
  }

  /** Returns a copy of the class with one more CEL selector. */
  public static DeviceClass selecting(DeviceClass deviceClass, String expression) {
    return new DeviceClassBuilder(deviceClass)
        .editSpec()
        .addNewSelector()
        .withNewCel(expression)
        .endSelector()
        .endSpec()
        .build();
  }

  /** Returns a device without attributes or capacities. */
  public static Device device(String name) {
    return new DeviceBuilder().withName(name).build();
  }

  /** Returns all devices of a node, in a pool that has the name of the node. */
  public static ResourceSlice slice(String nodeName, Device... devices) {
    return new ResourceSliceBuilder()
        .withNewMetadata()
        .withName(nodeName + "-slice")
        .endMetadata()
        .withNewSpec()
        .withDriver(DRIVER)
        .withNodeName(nodeName)
        .withNewPool(1L, nodeName, 1L)
        .withDevices(devices)
        .endSpec()
        .build();
  }

  /** As {@link #slice(String, Device...)}, for devices that have only a name. */
  public static ResourceSlice slice(String nodeName, String... devices) {
    return slice(nodeName, Stream.of(devices).map(DeviceFixtures::device).toArray(Device[]::new));
  }

  /** Returns an unallocated claim in namespace {@code default}, with one request named {@code r}. Its UID is {@code claim-NAME}. */
  public static ResourceClaim claim(String name, String deviceClass, long count) {
    return new ResourceClaimBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace(Fixtures.DEFAULT_NAMESPACE)
        .withUid("claim-" + name)
        .endMetadata()
        .withNewSpec()
        .withNewDevices()
        .addNewRequest()
        .withName("r")
        .withNewExactly()
        .withDeviceClassName(deviceClass)
        .withAllocationMode("ExactCount")
        .withCount(count)
        .endExactly()
        .endRequest()
        .endDevices()
        .endSpec()
        .build();
  }
}
