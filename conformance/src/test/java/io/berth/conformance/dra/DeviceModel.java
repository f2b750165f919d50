package io.berth.conformance.dra;

import static io.berth.testkit.DeviceFixtures.DRIVER;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.selecting;
import static io.berth.testkit.DeviceFixtures.slice;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimSpec;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Small devices and claims, with their Kubernetes objects and a naive search that shares nothing with the allocator. */
final class DeviceModel {
  static final int SLICES_PER_CARD = 4;
  static final int MEMORY = 8;

  private DeviceModel() {}

  /** The classes of devices. A partition takes adjacent slices of a card, and a shared GPU hands out its memory. */
  enum Kind {
    GPU(0),
    NIC(0),
    SHARED(0),
    SMALL(1),
    MEDIUM(2),
    LARGE(3);

    final int slices;

    Kind(int slices) {
      this.slices = slices;
    }

    String className() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A device.
   *
   * @param unit the number of its physical device among those of the node
   * @param start the first slice of a partition
   */
  record Part(Kind kind, int root, int unit, int start) {
    String name() {
      return kind.className() + "-" + unit + "-" + start;
    }

    boolean overlaps(Part other) {
      return unit == other.unit && (kind.slices == 0 || (start < other.start + other.kind.slices && other.start < start + kind.slices));
    }

    Device device() {
      var device = new DeviceBuilder().withName(name()).addToAttributes("name", new DeviceAttributeBuilder().withString(name()).build())
          .addToAttributes("kind", new DeviceAttributeBuilder().withString(kind.className()).build())
          .addToAttributes("root", new DeviceAttributeBuilder().withString("pci" + root).build());
      if (kind == Kind.SHARED) {
        device.withAllowMultipleAllocations(true).addToCapacity("memory", new DeviceCapacity(null, new Quantity("" + MEMORY)));
      } else if (kind.slices > 0) {
        device.addNewConsumesCounter().withCounterSet("card" + unit).withCounters(counters(start, kind.slices)).endConsumesCounter();
      }
      return device.build();
    }
  }

  /** A device in use, with the memory of its share or else 0. */
  record Use(Part part, int memory) {
    boolean fitsBeside(List<Use> others) {
      return part.kind == Kind.SHARED
          ? memory + others.stream().filter(other -> other.part.equals(part)).mapToInt(Use::memory).sum() <= MEMORY
          : others.stream().noneMatch(other -> other.part.overlaps(part));
    }
  }

  /** One alternative of a request: a number of devices, or a share of one with this much memory. */
  record Option(Kind kind, int count, int memory) {
    static Option of(Kind kind, int count) {
      return new Option(kind, count, 0);
    }

    static Option share(int memory) {
      return new Option(Kind.SHARED, 1, memory);
    }

    private @Nullable CapacityRequirements capacity() {
      return memory == 0 ? null : new CapacityRequirements(Map.of("memory", new Quantity("" + memory)));
    }
  }

  /**
   * A claim. Its requests are named {@code r0}, {@code r1} and so on, and their alternatives {@code a0}, {@code a1} and so on.
   *
   * @param onOneRoot whether all its devices must have the same PCIe root
   */
  record Claim(List<List<Option>> requests, boolean onOneRoot) {
    static Claim anyOf(Option... alternatives) {
      return new Claim(List.of(List.of(alternatives)), false);
    }

    static Claim allOf(boolean onOneRoot, Option... requests) {
      return new Claim(Stream.of(requests).map(List::of).toList(), onOneRoot);
    }

    ResourceClaimSpec spec() {
      var devices = new DeviceClaimBuilder().withRequests(IntStream.range(0, requests.size()).mapToObj(this::request).toList());
      if (onOneRoot) {
        devices.addNewConstraint().withMatchAttribute(DRIVER + "/root").endConstraint();
      }
      return new ResourceClaimSpec(devices.build());
    }

    private DeviceRequest request(int index) {
      List<Option> options = requests.get(index);
      var request = new DeviceRequestBuilder().withName("r" + index);
      if (options.size() == 1) {
        Option only = options.get(0);
        return request.withNewExactly().withDeviceClassName(only.kind.className()).withAllocationMode("ExactCount")
            .withCount((long) only.count).withCapacity(only.capacity()).endExactly().build();
      }
      for (int i = 0; i < options.size(); i++) {
        Option option = options.get(i);
        request.addNewFirstAvailable().withName("a" + i).withDeviceClassName(option.kind.className()).withAllocationMode("ExactCount")
            .withCount((long) option.count).withCapacity(option.capacity()).endFirstAvailable();
      }
      return request.build();
    }
  }

  /** Returns the partitions of a card. A large one has two places, so it matters which of them it takes. */
  static List<Part> card(int root, int unit) {
    return Stream.of(Kind.SMALL, Kind.MEDIUM, Kind.LARGE)
        .flatMap(kind -> IntStream.rangeClosed(0, SLICES_PER_CARD - kind.slices).mapToObj(start -> new Part(kind, root, unit, start)))
        .toList();
  }

  static HasMetadata[] classes() {
    return Stream.of(Kind.values()).map(kind -> selecting(deviceClass(kind.className()), attributeIs("kind", kind.className())))
        .toArray(HasMetadata[]::new);
  }

  static String attributeIs(String attribute, String value) {
    return "device.attributes['%s'].%s == '%s'".formatted(DRIVER, attribute, value);
  }

  /** Returns the slices of a node: one with its devices, and one with the counters of its cards if it has any. */
  static HasMetadata[] slices(String node, List<Part> parts) {
    var devices = new ResourceSliceBuilder(slice(node, parts.stream().map(Part::device).toArray(Device[]::new)));
    List<Integer> cards = parts.stream().filter(part -> part.kind.slices > 0).map(Part::unit).distinct().toList();
    if (cards.isEmpty()) {
      return new HasMetadata[] {devices.build()};
    }
    var counters = new ResourceSliceBuilder(slice(node, new Device[0])).editMetadata().withName(node + "-counters").endMetadata();
    cards.forEach(unit -> counters.editSpec().addNewSharedCounter().withName("card" + unit).withCounters(counters(0, SLICES_PER_CARD))
        .endSharedCounter().endSpec());
    return Stream.of(devices, counters).map(each -> each.editSpec().editPool().withResourceSliceCount(2L).endPool().endSpec().build())
        .toArray(HasMetadata[]::new);
  }

  private static Map<String, Counter> counters(int start, int count) {
    Map<String, Counter> counters = new HashMap<>();
    IntStream.range(start, start + count).forEach(slice -> counters.put("slice" + slice, new Counter(new Quantity("1"))));
    return counters;
  }

  /** Returns whether all claims get devices beside those in use. It tries every choice. */
  static boolean fits(List<Claim> claims, List<Part> parts, List<Use> used) {
    return claims.isEmpty() || choices(claims.get(0), parts, used).anyMatch(more -> fits(claims.subList(1, claims.size()), parts, more));
  }

  /** Returns the devices in use after each way of serving the claim. */
  private static Stream<List<Use>> choices(Claim claim, List<Part> parts, List<Use> used) {
    Stream<List<Use>> choices = Stream.of(used);
    for (List<Option> request : claim.requests) {
      choices = choices.flatMap(before -> request.stream().flatMap(option -> choices(option, option.count, parts, before)));
    }
    return choices.filter(after -> !claim.onOneRoot || after.stream().skip(used.size()).map(use -> use.part.root).distinct().count() == 1);
  }

  private static Stream<List<Use>> choices(Option option, int missing, List<Part> parts, List<Use> used) {
    if (missing == 0) {
      return Stream.of(used);
    }
    return IntStream.range(0, parts.size()).boxed().flatMap(index -> {
      var use = new Use(parts.get(index), option.memory);
      if (use.part.kind != option.kind || !use.fitsBeside(used)) {
        return Stream.empty();
      }
      List<Use> more = new ArrayList<>(used);
      more.add(use);
      return choices(option, missing - 1, parts.subList(index + 1, parts.size()), more);
    });
  }
}
