package io.berth.opsche.snapshot.internal;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.volumes.LocalVolumes;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.VolumeReach;
import io.berth.opsche.snapshot.Pin;
import io.berth.services.internal.volumes.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The persistent volumes of pods, for one snapshot. It knows only the pods of profiles with volume plugins, whose Filters validate a plan
 * against attach limits and unbound claims.
 */
final class VolumeReader {
  private final Map<String, Storage> storageByProfile;
  private final List<NodeInfo> nodes;
  private final Map<String, Integer> users = new HashMap<>();
  private final Map<List<VolumeReach>, Set<String>> nodesByReach = new HashMap<>();

  VolumeReader(Map<String, Storage> storageByProfile, List<NodeInfo> nodes) {
    this.storageByProfile = storageByProfile;
    this.nodes = nodes;
    if (storageByProfile.values().stream().anyMatch(storage -> !storage.isEmpty())) {
      nodes.forEach(node -> node.pods().forEach(
          pod -> PodVolumes.persistentClaimNames(pod.pod()).forEach(claim -> users.merge(pod.namespace() + "/" + claim, 1, Integer::sum))));
    }
  }

  /** Returns the pins with {@link Pin#VOLUME_CLAIM} replaced by what the pod's volumes really demand, if all of them are known. */
  List<Pin> refine(List<Pin> pins, PodInfo pod) {
    List<VolumeClaimInfo> claims = pins.contains(Pin.VOLUME_CLAIM) ? boundClaims(pod) : null;
    if (claims == null) {
      return pins;
    }
    List<Pin> refined = new ArrayList<>(pins);
    refined.removeIf(Pin.VOLUME_CLAIM::equals);
    Set<String> reached = reachedNodes(pod);
    if (!pod.nodeName().isEmpty() && reached != null && reached.stream().allMatch(pod.nodeName()::equals)) {
      String names = claims.stream().map(VolumeClaimInfo::volumeName).collect(Collectors.joining(", "));
      refined.add(new Pin("node-volume", "has a persistent volume that no other node reaches (" + names + ")"));
    }
    if (claims.stream().anyMatch(claim -> users.getOrDefault(claim.key(), 0) > 1 && !claim.accessModes().contains("ReadWriteMany")
        && !claim.accessModes().contains("ReadOnlyMany"))) {
      refined.add(new Pin("shared-volume", "shares a ReadWriteOnce claim with another pod"));
    }
    if (PodVolumes.of(pod.pod()).stream().anyMatch(volume -> volume.getEphemeral() != null)) {
      refined.add(new Pin(Pin.VOLUME_CLAIM.name(), "has an ephemeral volume, whose data a move would lose"));
    }
    return refined;
  }

  /** Returns the names of the nodes that reach the pod's volumes, or {@code null} if all do or a volume is unknown. */
  @Nullable Set<String> reachedNodes(PodInfo pod) {
    Storage storage = storageByProfile.get(pod.schedulerName());
    List<VolumeClaimInfo> claims = boundClaims(pod);
    if (storage == null || claims == null) {
      return null;
    }
    List<VolumeReach> reaches = claims.stream().flatMap(claim -> Stream.ofNullable(storage.volumeOf(claim))).map(VolumeInfo::reach)
        .filter(reach -> !reach.isUnrestricted()).toList();
    return reaches.isEmpty() ? null : nodesByReach.computeIfAbsent(reaches, key -> nodes.stream()
        .filter(node -> reaches.stream().allMatch(reach -> reach.includes(node.labels(), storage.driversOf(node.name()))))
        .map(NodeInfo::name).collect(Collectors.toUnmodifiableSet()));
  }

  /** Returns the bound local volumes of each node that has any, each with its claim. */
  Map<String, List<String>> localVolumes() {
    List<VolumeInfo> volumes = storageByProfile.values().stream().distinct().flatMap(storage -> storage.volumes().list().stream()).toList();
    Map<String, List<String>> names = new HashMap<>();
    LocalVolumes.boundByNode(volumes, nodes.stream().map(NodeInfo::node).toList()).forEach(
        (node, local) -> names.put(node, local.stream().map(volume -> volume.name() + " (claim " + volume.claimKey() + ")").toList()));
    return names;
  }

  /** Returns {@code null} unless every claim is bound to a known volume. */
  private @Nullable List<VolumeClaimInfo> boundClaims(PodInfo pod) {
    Storage storage = storageByProfile.get(pod.schedulerName());
    if (storage == null || storage.isEmpty()) {
      return null;
    }
    List<VolumeClaimInfo> claims = new ArrayList<>(0);
    for (String name : PodVolumes.claimNames(pod.pod())) {
      VolumeClaimInfo claim = storage.claims().get(pod.namespace(), name);
      if (claim == null || storage.volumeOf(claim) == null) {
        return null;
      }
      claims.add(claim);
    }
    return claims;
  }
}
