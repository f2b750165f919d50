package io.berth.objects.internal.volumes;

import io.fabric8.kubernetes.api.model.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Volumes whose data is on one node's own disk, and is lost with that node. */
public final class LocalVolumes {
  /** The label by which a simulation ties a new local volume to its node. */
  public static final String HOSTNAME = "kubernetes.io/hostname";

  private static final Pattern PROVISIONERS = Pattern.compile(
      "rancher\\.io/local-path|cluster\\.local/.*local-path-provisioner|openebs\\.io/local|(local|zfs|rawfile|device)\\.csi\\.openebs\\.io"
          + "|topolvm\\.(io|cybozu\\.com)|(microk8s\\.io|docker\\.io)/hostpath|k8s\\.io/minikube-hostpath|hostpath\\.csi\\.k8s\\.io"
          + "|kubevirt\\.io[./]hostpath-provisioner|directpv-min-io|lvm\\.hwameistor\\.io|localplugin\\.csi\\.alibabacloud\\.com");
  /** Drivers of local volumes have topology keys of their own, such as {@code openebs.io/nodename} and {@code topology.topolvm.io/node}. */
  private static final Pattern NODE_KEY = Pattern.compile(".*[/.](hostname|node|nodename|nodeid)");

  private LocalVolumes() {}

  /** Returns whether this provisioner is known to create local volumes. */
  public static boolean isLocalProvisioner(String name) {
    return PROVISIONERS.matcher(name).matches();
  }

  /** Returns whether the volume's affinity names single nodes, and not zones or pools. */
  public static boolean isLocal(VolumeInfo volume) {
    return !volume.affinityTerms().isEmpty() && volume.affinityTerms().stream().allMatch(term -> term.getMatchExpressions().stream()
        .anyMatch(on -> "In".equals(on.getOperator()) && NODE_KEY.matcher(String.valueOf(on.getKey())).matches()));
  }

  /** Returns the local volumes that are bound to a claim, by the name of their node, whether or not a pod uses them. */
  public static Map<String, List<VolumeInfo>> boundByNode(Collection<VolumeInfo> volumes, Collection<Node> nodes) {
    Map<String, List<VolumeInfo>> byLabelValue = new HashMap<>();
    volumes.stream().filter(volume -> isBound(volume) && isLocal(volume))
        .forEach(volume -> nodeNames(volume).forEach(name -> byLabelValue.computeIfAbsent(name, key -> new ArrayList<>()).add(volume)));
    Map<String, List<VolumeInfo>> byNode = new TreeMap<>();
    for (Node node : byLabelValue.isEmpty() ? List.<Node>of() : nodes) {
      Map<String, String> labels = Objects.requireNonNullElse(node.getMetadata().getLabels(), Map.of());
      labels.values().stream().flatMap(value -> byLabelValue.getOrDefault(value, List.of()).stream()).distinct()
          .filter(volume -> volume.reach().matchesAffinity(labels)).sorted(Comparator.comparing(VolumeInfo::name))
          .forEach(volume -> byNode.computeIfAbsent(node.getMetadata().getName(), key -> new ArrayList<>()).add(volume));
    }
    return byNode;
  }

  private static boolean isBound(VolumeInfo volume) {
    return volume.claimKey() != null && !List.of("Released", "Failed").contains(volume.phase());
  }

  private static Stream<String> nodeNames(VolumeInfo volume) {
    return volume.affinityTerms().stream().flatMap(term -> term.getMatchExpressions().stream())
        .filter(on -> NODE_KEY.matcher(String.valueOf(on.getKey())).matches()).flatMap(on -> on.getValues().stream());
  }
}
