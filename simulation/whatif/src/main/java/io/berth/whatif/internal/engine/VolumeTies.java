package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.PodStates;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.volumes.NodeDrivers;
import io.berth.framework.internal.volumes.PodVolumes;
import io.berth.framework.internal.volumes.VolumeClaimInfo;
import io.berth.framework.internal.volumes.VolumeInfo;
import io.berth.framework.internal.volumes.VolumeKinds;
import io.berth.framework.internal.volumes.VolumeReach;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.input.NodeTemplate;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The volumes that tie pods to some nodes, as the reports name them. */
public final class VolumeTies {
  private VolumeTies() {}

  /** Returns the pod's bound volumes that not every node reaches, by the names of their claims. */
  public static Map<String, VolumeInfo> of(Pod pod, InMemoryCluster cluster) {
    Map<String, VolumeInfo> ties = bound(pod, cluster);
    ties.values().removeIf(volume -> volume.reach().isUnrestricted());
    return ties;
  }

  /** Returns the pod's bound volumes by the names of their claims, in a new map. */
  static Map<String, VolumeInfo> bound(Pod pod, InMemoryCluster cluster) {
    Map<String, VolumeInfo> volumes = new LinkedHashMap<>();
    for (String name : PodVolumes.claimNames(pod)) {
      Optional.ofNullable(cluster.get(VolumeKinds.CLAIMS, pod.getMetadata().getNamespace(), name))
          .map(claim -> cluster.get(VolumeKinds.VOLUMES, "", new VolumeClaimInfo(claim).volumeName()))
          .ifPresent(volume -> volumes.put(name, new VolumeInfo(volume)));
    }
    return volumes;
  }

  /** Returns a sentence for each volume that ties the pod. */
  static List<String> sentences(Pod pod, InMemoryCluster cluster) {
    return of(pod, cluster).entrySet().stream().map(tie -> tie.getValue().describeTie(tie.getKey())).toList();
  }

  /** Adds the volumes to a scheduler's message that blames their affinity or zone. */
  static String named(String message, Pod pod, InMemoryCluster cluster) {
    if (!message.contains("PersistentVolume's node affinity") && !message.contains("no available volume zone")) {
      return message;
    }
    String ties = String.join("; ", sentences(pod, cluster));
    int end = message.contains(". ") ? message.indexOf(". ") : message.length();
    return ties.isEmpty() ? message : message.substring(0, end) + " (" + ties + ")" + message.substring(end);
  }

  /** Returns the pods with a volume that no node outside the lost ones reaches, each with the names of these volumes. */
  public static Map<String, List<String>> lostWith(Set<String> lost, InMemoryCluster cluster) {
    List<Map<String, String>> remaining = cluster.list(ResourceKind.NODES).stream().map(Node::getMetadata)
        .filter(node -> !lost.contains(node.getName())).map(ObjectMeta::getLabels).toList();
    Map<VolumeReach, Boolean> unreachable = new HashMap<>();
    Map<String, List<String>> byPod = new TreeMap<>();
    for (Pod pod : cluster.list(ResourceKind.PODS)) {
      if (lost.contains(PodStates.node(pod))) {
        of(pod, cluster).values().stream()
            .filter(volume -> unreachable.computeIfAbsent(volume.reach(),
                reach -> remaining.stream().noneMatch(labels -> reach.includes(labels, NodeDrivers.NONE))))
            .forEach(volume -> byPod.computeIfAbsent(Workloads.key(pod), key -> new ArrayList<>()).add(volume.name()));
      }
    }
    return byPod;
  }

  /** Warns of each pod with volumes that leaves one of these nodes in a simulation that ignores volumes. */
  public static void warnIfIgnored(Collection<String> nodes, World world, Problems problems) {
    if (world.configuration().profiles().stream().anyMatch(profile -> profile.toBuilder().isEnabled(VolumePlugins.GUARD))) {
      return;
    }
    for (Pod pod : world.cluster().list(ResourceKind.PODS)) {
      if (nodes.contains(PodStates.node(pod)) && PodVolumes.hasScheduledVolume(pod) && !NodeTemplate.isNodeAgent(pod)) {
        problems.warning("ignored volumes", new Problem(null, "Pod " + Workloads.key(pod), "",
            "is moved as if it had no volumes", "its data may not be reachable from the new node"));
      }
    }
  }
}
