package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The warnings about volumes at the end of a run: pods that cannot start, and placements that rest on a guess. */
final class VolumeGaps {
  private final InMemoryCluster cluster;
  private final Problems problems;
  private final Set<String> givenVolumes;
  private final Map<String, NodeDrivers> drivers = new HashMap<>();
  private final Set<String> limitedDrivers = new HashSet<>();
  /** The nodes that got a volume of a driver that their CSINode lacks, by driver. */
  private final Map<String, Set<String>> withoutLimit = new TreeMap<>();
  /** The guessed reach of the first new volume of each class. */
  private final Map<String, String> guessedPlaces = new TreeMap<>();

  private VolumeGaps(SimulationInput input, InMemoryCluster cluster, Problems problems) {
    this.cluster = cluster;
    this.problems = problems;
    givenVolumes = Stream.concat(input.manifests().stream(), input.changes().stream()).map(Manifest::object)
        .filter(PersistentVolume.class::isInstance).map(volume -> volume.getMetadata().getName()).collect(Collectors.toSet());
    cluster.list(VolumeKinds.CSI_NODES).forEach(node -> drivers.put(node.getMetadata().getName(), NodeDrivers.of(node)));
    drivers.values().forEach(node -> limitedDrivers.addAll(node.limits().keySet()));
  }

  /** Adds the warnings; {@code scheduled} are the pods for which a node was sought. */
  static void warn(SimulationInput input, InMemoryCluster cluster, List<Pod> scheduled, Problems problems) {
    if (!cluster.list(VolumeKinds.CLAIMS).isEmpty()) {
      var gaps = new VolumeGaps(input, cluster, problems);
      cluster.list(ResourceKind.PODS).stream().filter(pod -> PodStates.isBound(pod) && PodStates.isActive(pod)).forEach(gaps::checkClaims);
      scheduled.stream().filter(PodStates::isBound).forEach(gaps::checkDrivers);
      gaps.warnOfDrivers();
      scheduled.stream().filter(pod -> !PodStates.isBound(pod)).forEach(gaps::checkClasses);
    }
  }

  private void checkClaims(Pod pod) {
    PodStates.unscheduledClaim(pod, cluster).ifPresent(claim -> problems.warning("unscheduled claims",
        new Problem(null, "Pod " + Workloads.key(pod), "spec.nodeName",
            "the pod cannot start: only a scheduler binds its WaitForFirstConsumer claim " + claim,
            "select the node with a nodeSelector instead")));
  }

  private void checkClasses(Pod pod) {
    VolumeTies.missingClasses(pod, cluster).forEach((claim, name) -> problems.guess("class " + name,
        new Problem(null, "Pod " + Workloads.key(pod), "", VolumeTies.lacksClass(claim, name), "add the cluster's StorageClasses")));
  }

  private void checkDrivers(Pod pod) {
    String node = PodStates.node(pod);
    for (VolumeInfo volume : VolumeTies.bound(pod, cluster).values()) {
      Disk disk = volume.disk();
      if (disk != null && !drivers.getOrDefault(node, NodeDrivers.NONE).installed().contains(disk.driver())) {
        if (limitedDrivers.contains(disk.driver())) {
          withoutLimit.computeIfAbsent(disk.driver(), driver -> new TreeSet<>()).add(node);
        }
        if (!givenVolumes.contains(volume.name()) && !(LocalVolumes.isLocalProvisioner(disk.driver()) && LocalVolumes.isLocal(volume))) {
          guessedPlaces.putIfAbsent(volume.className(), volume.reach().isUnrestricted() ? "every node" : volume.place());
        }
      }
    }
  }

  private void warnOfDrivers() {
    withoutLimit.forEach((driver, nodes) -> problems.guess("attach limits", new Problem(null, "", "",
        "driver " + driver + " has an attach limit on other nodes, but none was applied on " + TableReport.names(List.copyOf(nodes)),
        "add the driver to their CSINodes, or set preventPodSchedulingIfMissing in its CSIDriver")));
    guessedPlaces.forEach((name, place) -> problems.guess("topology of " + name, new Problem(null, "StorageClass " + name, "",
        "the nodes that reach its new volumes were guessed, such as " + place + ", which is wrong for node-local disks",
        "add one of its PersistentVolumes, or CSINodes with the driver's topologyKeys")));
  }
}
