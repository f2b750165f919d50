package io.berth.benchmarks;

import static io.berth.benchmarks.Workload.times;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.CounterSetBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacityBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCounterConsumptionBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatusBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpecBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The devices and claims of the workloads after scheduler_perf: cards with many attributes, and cards in two partitions. */
final class Cards {
  private static final int PER_NODE = 10;
  private static final int TEXT_ATTRIBUTES = 11;
  private static final int CLASSES = 25;

  private Cards() {}

  /** Returns ten cards for each node, five of which are allocated. */
  static List<HasMetadata> halfAllocated(int nodes, int pods) {
    List<HasMetadata> all = new ArrayList<>(List.of(Devices.deviceClass()));
    List<Device> cards = times(PER_NODE, Cards::card);
    for (int node = 0; node < nodes; node++) {
      ResourceSlice slice = slice(node, "cards", 1);
      slice.getSpec().setDevices(cards);
      all.add(slice);
      for (int card = 0; card < PER_NODE / 2; card++) {
        all.add(allocated(node, card));
      }
    }
    return all;
  }

  /** Returns two partitions for each node, each of which takes two of four counters. Those of every other node are allocated. */
  static List<HasMetadata> partitioned(int nodes, int pods) {
    List<HasMetadata> all = new ArrayList<>(List.of(Devices.deviceClass()));
    for (int node = 0; node < nodes; node++) {
      ResourceSlice counters = slice(node, "counters", 2);
      counters.getSpec().setSharedCounters(List.of(new CounterSetBuilder().withName("card").withCounters(counters(0, 4)).build()));
      ResourceSlice partitions = slice(node, "partitions", 2);
      partitions.getSpec().setDevices(times(2, Cards::partition));
      all.addAll(List.of(counters, partitions));
      if (node % 2 == 1) {
        all.add(allocated(node, 0, 1));
      }
    }
    return all;
  }

  /** Returns classes that each offer all cards as an extended resource. */
  static List<DeviceClass> extendedResourceClasses(int nodes, int pods) {
    return times(CLASSES, i -> {
      DeviceClass type = Devices.deviceClass();
      type.setMetadata(Nodes.metadata("gpu-" + i));
      type.getSpec().setExtendedResourceName("example.com/gpu-" + i);
      return type;
    });
  }

  static Pod requesting(int i) {
    return Pods.requesting(Pods.light(i), "example.com/gpu-" + i % CLASSES, "1");
  }

  static Pod claiming(int i) {
    return Pods.withClaim(Pods.light(i), Devices.claimName(i));
  }

  /** Returns a claim for each measured pod. */
  static List<ResourceClaim> claims(int pods, int devices) {
    return times(pods, i -> Devices.claimAny(Devices.claimName(i), devices));
  }

  private static ResourceClaim allocated(int node, int... devices) {
    ResourceClaim claim = Devices.claimAny(Nodes.name(node) + "-" + devices[0], devices.length);
    claim.setStatus(new ResourceClaimStatusBuilder().withAllocation(Devices.allocation(Nodes.name(node), devices)).build());
    return claim;
  }

  private static ResourceSlice slice(int node, String suffix, long slicesInPool) {
    String name = Nodes.name(node);
    var spec = new ResourceSliceSpecBuilder().withDriver(Devices.DRIVER).withNodeName(name).withNewPool(1L, name, slicesInPool);
    return new ResourceSliceBuilder().withMetadata(Nodes.metadata(name + "-" + suffix)).withSpec(spec.build()).build();
  }

  private static Device card(int i) {
    DeviceBuilder card = new DeviceBuilder().withName(Devices.deviceName(i));
    for (int a = 0; a < TEXT_ATTRIBUTES; a++) {
      card.addToAttributes("text" + a, new DeviceAttributeBuilder().withString("value-" + (a < 2 ? i : a)).build());
    }
    return card.addToAttributes("driverVersion", new DeviceAttributeBuilder().withVersion("1.0.0").build())
        .addToAttributes("virtual", new DeviceAttributeBuilder().withBool(true).build())
        .addToCapacity("memory", new DeviceCapacityBuilder().withValue(new Quantity("24Gi")).build())
        .addToCapacity("cores", new DeviceCapacityBuilder().withValue(new Quantity("1k")).build())
        .build();
  }

  private static Device partition(int i) {
    var consumed = new DeviceCounterConsumptionBuilder().withCounterSet("card").withCounters(counters(2 * i, 2 * i + 2));
    return new DeviceBuilder().withName(Devices.deviceName(i)).withConsumesCounters(consumed.build()).build();
  }

  private static Map<String, Counter> counters(int from, int to) {
    Map<String, Counter> counters = new LinkedHashMap<>();
    for (int i = from; i < to; i++) {
      counters.put("unit-" + i, new Counter(new Quantity("1")));
    }
    return counters;
  }
}
