package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.VolumeReach;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TextTable;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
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
import java.util.stream.Stream;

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
    if (message.contains("unbound immediate PersistentVolumeClaims")) {
      return with(message,
          missingClasses(pod, cluster).entrySet().stream().map(each -> lacksClass(each.getKey(), each.getValue())).toList());
    }
    if (!message.contains("PersistentVolume's node affinity") && !message.contains("no available volume zone")) {
      return message;
    }
    return with(message, sentences(pod, cluster));
  }

  private static String with(String message, List<String> remarks) {
    String ties = String.join("; ", remarks);
    int end = message.contains(". ") ? message.indexOf(". ") : message.length();
    return ties.isEmpty() ? message : message.substring(0, end) + " (" + ties + ")" + message.substring(end);
  }

  /** Returns the classes that the pod's unbound claims ask for and the cluster lacks, by claim. An empty name is the default class. */
  static Map<String, String> missingClasses(Pod pod, InMemoryCluster cluster) {
    Map<String, String> missing = new TreeMap<>();
    for (String name : PodVolumes.claimNames(pod)) {
      Optional.ofNullable(cluster.get(VolumeKinds.CLAIMS, pod.getMetadata().getNamespace(), name))
          .filter(claim -> !"".equals(claim.getSpec().getStorageClassName())) // it asks for a volume without a class
          .map(VolumeClaimInfo::new)
          .filter(claim -> claim.volumeName().isEmpty() && cluster.get(VolumeKinds.CLASSES, "", claim.className()) == null)
          .ifPresent(claim -> missing.put(name, claim.className()));
    }
    return missing;
  }

  static String lacksClass(String claim, String name) {
    return "claim " + claim + " asks for " + (name.isEmpty() ? "the default StorageClass" : "StorageClass " + name)
        + ", which the input lacks";
  }

  /** Returns the bound local volumes on these nodes, whose data is lost if the nodes are removed. */
  public static Section leftOn(Collection<String> nodes, InMemoryCluster cluster) {
    List<Node> leaving = nodes.stream().flatMap(name -> Stream.ofNullable(cluster.node(name))).toList();
    List<Map<String, Object>> volumes = new ArrayList<>();
    var table = new TextTable("NODE", "CLAIM", "VOLUME");
    List<VolumeInfo> all = cluster.list(VolumeKinds.VOLUMES).stream().map(VolumeInfo::new).toList();
    LocalVolumes.boundByNode(all, leaving).forEach((node, local) -> local.forEach(volume -> {
      volumes.add(ReportTree.map("node", node, "claim", String.valueOf(volume.claimKey()), "volume", volume.name()));
      table.row(node, String.valueOf(volume.claimKey()), volume.name());
    }));
    return volumes.isEmpty()
        ? Section.EMPTY
        : new Section("Local volumes whose data stays on these nodes\n" + table + "\n", Map.of("localVolumes", volumes));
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
      if (nodes.contains(PodStates.node(pod)) && PodVolumes.hasScheduledVolume(pod) && !Workloads.isNodeAgent(pod)) {
        problems.guess("ignored volumes", new Problem(null, "Pod " + Workloads.key(pod), "",
            "is moved as if it had no volumes", "its data may not be reachable from the new node"));
      }
    }
  }
}
