package io.berth.examples.custom;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;

/**
 * The drives that the nodes of a rack share. A driver writes a ConfigMap when it attaches drives to a pod, and deletes it when it has wiped
 * them, some time after the pod has ended.
 */
public final class RackDrives {
  public static final WatchScope<ConfigMap> LEASES = ResourceKind.of(ConfigMap.class).inNamespace("drives");

  public static CountedResource create(Handle handle) {
    return CountedResource.inDomains(handle, "Drives", "rack", RackDrives::need, rack -> 24).heldBy(LEASES, RackDrives::holder);
  }

  private static long need(PodInfo pod) {
    return Long.parseLong(pod.labels().getOrDefault("drives", "0"));
  }

  private static CountedResource.Holder holder(ConfigMap lease) {
    Map<String, String> data = lease.getData();
    Map<String, Long> byRack = Map.of(data.get("rack"), Long.parseLong(data.get("drives")));
    return new CountedResource.Holder(requireNonNull(data.get("podUid")), requireNonNull(data.get("node")), byRack);
  }

  private RackDrives() {}
}
