package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.allocator.PackingAccess;
import io.berth.dynamicresources.internal.claims.ClaimReference;
import io.berth.dynamicresources.internal.packing.Shape.Choice;
import io.berth.dynamicresources.internal.packing.Shape.Need;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the {@link Shape} of a pod from its requests and claims. */
final class ShapeReader {
  private final ScarceResources scarce;
  private final DeviceState devices;
  private final DeviceClassResolver resolver;
  private final Map<String, Ask> anyDeviceByClass = new HashMap<>();

  ShapeReader(ScarceResources scarce, DeviceState devices, DeviceClassResolver resolver) {
    this.scarce = scarce;
    this.devices = devices;
    this.resolver = resolver;
  }

  /** Returns the shape with those of the pod's claims that exist, allocated or not. */
  Shape of(PodInfo pod) {
    return of(pod, ClaimReference.of(pod.pod()).stream()
        .flatMap(reference -> Stream.ofNullable(reference.name()))
        .flatMap(name -> Stream.ofNullable(devices.claims().get(pod.namespace(), name)))
        .map(claim -> claim.toAllocate(devices.allocator()))
        .toList());
  }

  /** Returns the shape with the pod's extended resources and these claims. */
  Shape of(PodInfo pod, List<ClaimToAllocate> claims) {
    List<Need> needs = new ArrayList<>(claimedBy(claims));
    pod.resources().incoming().forEach((name, amount) -> {
      List<Choice> choices = name.isDraExtended() && amount > 0 ? choicesFor(name, amount) : List.of();
      if (!choices.isEmpty()) {
        needs.add(new Need(choices));
      }
    });
    return shape(pod, needs);
  }

  /** Returns the shape with only these claims. */
  Shape ofClaims(PodInfo pod, List<ClaimToAllocate> claims) {
    return shape(pod, claimedBy(claims));
  }

  private static Shape shape(PodInfo pod, List<Need> needs) {
    Resources requests = pod.resources().onNode();
    return new Shape(requests.get(ResourceName.CPU), requests.get(ResourceName.MEMORY), List.copyOf(needs),
        new Shape.Nodes(pod.requiredNodeAffinity(), pod.tolerations()));
  }

  /** A node serves an extended resource from its own allocatable amount, or else by devices of the class that stands for it. */
  private List<Choice> choicesFor(ResourceName name, long amount) {
    List<Choice> choices = new ArrayList<>();
    if (scarce.includes(name)) {
      choices.add(new Choice(new Ask.Resource(name, amount), 1));
    }
    DeviceClass backing = resolver.getDeviceClass(name);
    if (backing != null && scarce.includesClass(backing.getMetadata().getName())) {
      choices.add(new Choice(anyDeviceByClass.computeIfAbsent(backing.getMetadata().getName(), this::anyDeviceOf), amount));
    }
    return choices;
  }

  private Ask anyDeviceOf(String className) {
    ResourceClaim claim = new ResourceClaimBuilder().withNewMetadata().withName(className).endMetadata()
        .withNewSpec().withNewDevices().addNewRequest().withNewExactly().withDeviceClassName(className).endExactly().endRequest()
        .endDevices().endSpec().build();
    return new Ask.Device(PackingAccess.requestsOf(devices.allocator(), devices.allocator().parse(claim)).get(0).get(0).filter());
  }

  /** Equal requests, such as one for each container, become one need with the sum of their counts. */
  private List<Need> claimedBy(List<ClaimToAllocate> claims) {
    Map<List<Choice>, Long> repeats = new LinkedHashMap<>();
    for (ClaimToAllocate claim : claims) {
      for (List<PackingAccess.Alternative> request : PackingAccess.requestsOf(devices.allocator(), claim)) {
        List<Choice> choices = request.stream().filter(each -> scarce.includesClass(each.filter().className()))
            .map(each -> new Choice(new Ask.Device(each.filter()), each.all() ? Choice.ALL : boundedCount(each.count()))).toList();
        if (!choices.isEmpty()) {
          repeats.merge(choices, 1L, Long::sum);
        }
      }
    }
    List<Need> needs = new ArrayList<>();
    repeats.forEach((choices, times) -> needs.add(new Need(
        choices.stream().map(each -> each.count() == Choice.ALL ? each : new Choice(each.ask(), each.count() * times)).toList())));
    return needs;
  }

  private static long boundedCount(long count) {
    return Math.max(1, Math.min(Gpu.MOST_UNITS, count));
  }
}
