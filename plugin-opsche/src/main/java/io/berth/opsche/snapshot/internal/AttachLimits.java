package io.berth.opsche.snapshot.internal;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.services.internal.volumes.Storage;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The attach limits of CSI drivers as resources, so that solvers plan within them. A disk that only one pod uses is a request of that pod.
 * A shared disk is taken from its node's allocatable amount; where such a disk moves, validation decides.
 */
final class AttachLimits {
  private static final String PREFIX = "attachable-volumes-csi-";

  private final Storage storage;
  private final Map<String, Set<Disk>> disksByPod = new HashMap<>();
  private final Map<Disk, Integer> users = new HashMap<>();
  /** The number of disks of each driver that has more than one of its limits allows. */
  private final Map<String, Long> limited = new TreeMap<>();

  AttachLimits(Storage storage, List<NodeInfo> nodes, List<PodInfo> pending) {
    this.storage = storage;
    Stream.concat(nodes.stream().flatMap(node -> node.pods().stream()), pending.stream()).forEach(this::count);
    Map<String, Long> disks = users.keySet().stream().collect(Collectors.groupingBy(Disk::driver, Collectors.counting()));
    nodes.forEach(node -> storage.driversOf(node.name()).limits().forEach((driver, limit) -> {
      if (disks.getOrDefault(driver, 0L) > limit) {
        limited.put(driver, disks.get(driver));
      }
    }));
  }

  private void count(PodInfo pod) {
    for (Volume volume : PodVolumes.of(pod.pod())) {
      Disk disk = storage.diskOf(pod, volume);
      if (disk != null && disksByPod.computeIfAbsent(pod.uid(), uid -> new HashSet<>()).add(disk)) {
        users.merge(disk, 1, Integer::sum);
      }
    }
  }

  Resources requestOf(PodInfo pod) {
    var request = Resources.builder();
    disksOf(pod).filter(disk -> !isShared(disk) && limited.containsKey(disk.driver())).forEach(disk -> request.add(name(disk.driver()), 1));
    return request.build();
  }

  /** A node without a limit can attach all disks. */
  Resources allocatable(NodeInfo node) {
    var allocatable = Resources.builder();
    limited.forEach((driver, all) -> {
      Integer limit = storage.driversOf(node.name()).limits().get(driver);
      long shared =
          node.pods().stream().flatMap(this::disksOf).filter(disk -> isShared(disk) && disk.driver().equals(driver)).distinct().count();
      allocatable.add(name(driver), limit == null ? all : Math.max(0, limit - shared));
    });
    return allocatable.build();
  }

  private Stream<Disk> disksOf(PodInfo pod) {
    return disksByPod.getOrDefault(pod.uid(), Set.of()).stream();
  }

  private boolean isShared(Disk disk) {
    return users.getOrDefault(disk, 0) > 1;
  }

  private static ResourceName name(String driver) {
    return ResourceName.of(PREFIX + driver);
  }
}
