package io.berth.objects.internal.gpus;

import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * The devices that one request of a claim has got. A replacement can get less: a later alternative, or fewer of "all" devices.
 *
 * @param name the request, or its alternative as {@code request/subrequest}
 * @param alternative the index of that alternative, or 0
 */
public record ChosenDevices(String name, int alternative, long count) {

  public static ChosenDevices of(DeviceRequest request, AllocationResult allocation) {
    List<DeviceSubRequest> alternatives = request.getFirstAvailable();
    for (int i = 0; i < alternatives.size(); i++) {
      String name = request.getName() + "/" + alternatives.get(i).getName();
      if (countOf(name, allocation) > 0) {
        return new ChosenDevices(name, i, countOf(name, allocation));
      }
    }
    return new ChosenDevices(request.getName(), 0, countOf(request.getName(), allocation));
  }

  private static long countOf(String name, AllocationResult allocation) {
    return Stream.ofNullable(allocation.getDevices()).flatMap(devices -> devices.getResults().stream())
        .filter(result -> name.equals(result.getRequest())).count();
  }

  public boolean areLaterThan(ChosenDevices other) {
    return alternative > other.alternative;
  }

  public boolean areFewerThan(ChosenDevices other) {
    return name.equals(other.name) && count < other.count;
  }

  @Override
  public String toString() {
    return name + " (" + count + (count == 1 ? " device)" : " devices)");
  }
}
