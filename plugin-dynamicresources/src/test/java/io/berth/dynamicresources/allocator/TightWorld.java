package io.berth.dynamicresources.allocator;

import static io.berth.dynamicresources.allocator.Objects.capacity;
import static io.berth.dynamicresources.allocator.Objects.device;
import static io.berth.dynamicresources.allocator.Objects.number;
import static io.berth.dynamicresources.allocator.Objects.numbers;
import static io.berth.dynamicresources.allocator.Objects.request;
import static io.berth.dynamicresources.allocator.Objects.shared;
import static io.berth.dynamicresources.allocator.Objects.slice;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequestPolicyBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.CounterSet;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCounterConsumption;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceDerivedAttribute;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTolerationBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A small random node, and claims that it can barely serve. Many devices and claims are copies of others, some with one difference. Each
 * world uses a random part of the features, so that every bound is often the one that decides.
 */
final class TightWorld {
  private enum Trait { COUNTERS, GROUPS, HUGE, SHARES, TAINTS, LISTS, MATCH, DISTINCT, DERIVED, ADMIN, ALL, ALTERNATIVES, ERRORS }

  private static final String KIND = "device.attributes['d'].kind";

  private final RandomGenerator random;
  private final Set<Trait> traits;
  private int claims;

  TightWorld(RandomGenerator random) {
    this.random = random;
    this.traits = Stream.of(Trait.values()).filter(trait -> random.nextInt(trait == Trait.HUGE || trait == Trait.ERRORS ? 8 : 2) == 0)
        .collect(Collectors.toSet());
  }

  private boolean sometimes(Trait trait, int oneIn) {
    return traits.contains(trait) && random.nextInt(oneIn) == 0;
  }

  ResourceSlice[] slices() {
    List<ResourceSlice> slices = new ArrayList<>();
    int pools = 1 + random.nextInt(2);
    for (int pool = 0; pool < pools; pool++) {
      ResourceSlice counters = slice("counters-" + pool, "p" + pool, 2);
      counters.getSpec().setSharedCounters(IntStream.range(0, 3)
          .mapToObj(set -> new CounterSet(Map.of("a", counter(2 + random.nextInt(6)), "b0", counter(2), "b1", counter(1)), "s" + set))
          .toList());
      slices.add(counters);
      Device[] devices = new Device[(5 + random.nextInt(7)) / pools];
      for (int i = 0; i < devices.length; i++) {
        Device like = i == 0 || random.nextBoolean() ? newDevice() : devices[random.nextInt(i)];
        devices[i] = new DeviceBuilder(like).withName("d" + i).build();
        if (random.nextInt(4) == 0) {
          vary(devices[i], random.nextInt(6));
        }
      }
      slices.add(slice("devices-" + pool, "p" + pool, 2, devices));
    }
    return slices.toArray(ResourceSlice[]::new);
  }

  private Counter counter(int amount) {
    return new Counter(new Quantity(traits.contains(Trait.HUGE) ? amount + "0".repeat(19) + amount % 2 : amount * 100 + "m"));
  }

  private Device newDevice() {
    Device device = device("");
    IntStream.range(0, 6).forEach(aspect -> vary(device, aspect));
    return device;
  }

  private void vary(Device device, int aspect) {
    switch (aspect) {
      case 0 -> number(device, "kind", random.nextInt(3));
      case 1 -> setAttribute(device, "numa", 3);
      case 2 -> setAttribute(device, "slot", 6);
      case 3 -> device.setTaints(sometimes(Trait.TAINTS, 5) ? Objects.tainted(device).getTaints() : List.of());
      case 4 -> device.setConsumesCounters(traits.contains(Trait.COUNTERS) && random.nextInt(5) > 0 ? consumption() : List.of());
      default -> setCapacity(device);
    }
  }

  private void setAttribute(Device device, String name, int values) {
    if (random.nextInt(15) == 0) {
      device.getAttributes().remove(name);
    } else if (sometimes(Trait.LISTS, 3)) {
      numbers(device, name, random.nextLong(values), random.nextLong(values));
    } else if (sometimes(Trait.ERRORS, 15)) {
      numbers(device, name);
    } else {
      number(device, name, random.nextInt(values));
    }
  }

  private List<DeviceCounterConsumption> consumption() {
    int set = random.nextInt(3);
    List<String> groups = sometimes(Trait.GROUPS, 2) ? List.of("g" + random.nextInt(3), "g" + (2 + random.nextInt(2))) : List.of();
    var first = new DeviceCounterConsumption(groups, "s" + set,
        Map.of("a", counter(1 + random.nextInt(3)), "b" + random.nextInt(2), counter(random.nextInt(2))));
    var second = new DeviceCounterConsumption(List.of(), "s" + (set + 1) % 3, Map.of("a", counter(1)));
    return random.nextInt(5) == 0 ? List.of(first, second) : List.of(first);
  }

  private void setCapacity(Device device) {
    if (sometimes(Trait.SHARES, 2)) {
      shared(device);
    }
    if (traits.contains(Trait.SHARES) && random.nextInt(8) > 0) {
      capacity(device, "memory", (6 + 2 * random.nextInt(3)) * 100 + "m");
      if (random.nextInt(3) == 0) {
        device.getCapacity().get("memory").setRequestPolicy(new CapacityRequestPolicyBuilder().withDefault(new Quantity("200m"))
            .withValidValues(new Quantity("200m"), new Quantity("400m")).build());
      }
    }
  }

  List<ResourceClaim> claims() {
    List<ResourceClaim> all = new ArrayList<>(List.of(claim()));
    for (int more = random.nextInt(3); more > 0; more--) {
      ResourceClaim next = random.nextBoolean() ? claim() : copyOf(all.get(0));
      all.add(next);
    }
    return all;
  }

  private ResourceClaim copyOf(ResourceClaim claim) {
    ResourceClaim copy = new ResourceClaimBuilder(claim).editMetadata().withName("c" + claims++).endMetadata().build();
    ExactDeviceRequest first = copy.getSpec().getDevices().getRequests().get(0).getExactly();
    if (first != null && random.nextInt(3) == 0) {
      first.setCount(1 + random.nextLong(3));
    }
    return copy;
  }

  ResourceClaim claim() {
    DeviceRequest[] requests = new DeviceRequest[1 + random.nextInt(3)];
    for (int i = 0; i < requests.length; i++) {
      requests[i] = i > 0 && random.nextInt(3) == 0 ? new DeviceRequestBuilder(requests[i - 1]).build() : newRequest();
      requests[i].setName("r" + i);
    }
    ResourceClaim claim = Objects.claim("c" + claims++, requests);
    for (int i = 0; i < 2; i++) {
      if (sometimes(Trait.MATCH, 2)) {
        Objects.matching(random.nextInt(4) == 0 ? "d/slot" : "d/numa", claim, someOf(requests));
      }
      if (sometimes(Trait.DISTINCT, 3)) {
        Objects.distinct(random.nextInt(4) == 0 ? "d/numa" : "d/slot", claim, someOf(requests));
      }
    }
    return claim;
  }

  private String[] someOf(DeviceRequest[] requests) {
    return Stream.of(requests).filter(request -> random.nextBoolean())
        .map(request -> request.getName() + (request.getExactly() == null && random.nextBoolean() ? "/s0" : "")).toArray(String[]::new);
  }

  private DeviceRequest newRequest() {
    DeviceRequest request = new DeviceRequest();
    if (sometimes(Trait.ALTERNATIVES, 3)) {
      request.setFirstAvailable(IntStream.range(0, 2 + random.nextInt(2)).mapToObj(this::alternative).toList());
    } else {
      request.setExactly(exactly());
      request.getExactly().setAdminAccess(sometimes(Trait.ADMIN, 4));
    }
    return request;
  }

  private DeviceSubRequest alternative(int number) {
    ExactDeviceRequest like = exactly();
    return new DeviceSubRequestBuilder().withName("s" + number).withDeviceClassName("any").withAllocationMode(like.getAllocationMode())
        .withCount(sometimes(Trait.ERRORS, 6) ? 31 + random.nextLong(3) : like.getCount()).withSelectors(like.getSelectors())
        .withCapacity(like.getCapacity()).withTolerations(like.getTolerations()).withDerivedAttributes(like.getDerivedAttributes()).build();
  }

  private ExactDeviceRequest exactly() {
    String selector = sometimes(Trait.ERRORS, 4) ? "device.attributes['d'].slot < 4"
        : List.of("true", "true", KIND + " != 0", KIND + " != 1", KIND + " == 2").get(random.nextInt(5));
    ExactDeviceRequest exactly = request("", random.nextBoolean() ? 1 : 1 + random.nextInt(3), selector).getExactly();
    if (sometimes(Trait.ALL, 10)) {
      exactly.setAllocationMode("All");
    }
    if (traits.contains(Trait.SHARES) && random.nextInt(4) > 0) {
      int amount = sometimes(Trait.ERRORS, 10) ? -1 : 2 + random.nextInt(4);
      exactly.setCapacity(new CapacityRequirements(Map.of("memory", new Quantity(amount * 100 + "m"))));
    }
    if (sometimes(Trait.TAINTS, 3)) {
      exactly.setTolerations(List.of(new DeviceTolerationBuilder().withOperator("Exists").build()));
    }
    if (sometimes(Trait.DERIVED, 4)) {
      var derived = new DeviceDerivedAttribute();
      derived.setName(random.nextBoolean() ? "d/numa" : "d/slot");
      derived
          .setExpression(sometimes(Trait.ERRORS, 2) ? "4 / " + KIND : random.nextBoolean() ? KIND : "[0, 1].filter(n, n < " + KIND + ")");
      exactly.setDerivedAttributes(List.of(derived));
    }
    return exactly;
  }
}
