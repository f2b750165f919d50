package io.berth.examples.custom;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;

/** Floating licences: a pod's labels name a product and its seats, and a ConfigMap has the seats of each product. */
public final class Seats {
  public static CountedResource create(Handle handle) {
    var scope = ResourceKind.of(ConfigMap.class).inNamespace("kube-system").named("seats");
    var configMaps = handle.lister(scope);
    return CountedResource.inPools(handle, "Seats", Seats::needs, product -> {
      ConfigMap seats = configMaps.get("kube-system", "seats");
      return seats == null ? 0 : Long.parseLong(seats.getData().getOrDefault(product, "0"));
    }).watching(scope);
  }

  private static Map<String, Long> needs(PodInfo pod) {
    String product = pod.labels().get("licence");
    return product == null ? Map.of() : Map.of(product, Long.parseLong(pod.labels().getOrDefault("seats", "1")));
  }

  private Seats() {}
}
