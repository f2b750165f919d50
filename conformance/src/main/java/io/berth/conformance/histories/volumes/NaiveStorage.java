package io.berth.conformance.histories.volumes;

import static io.berth.conformance.histories.volumes.StorageBeans.ATTACHMENTS;
import static io.berth.conformance.histories.volumes.StorageBeans.BIND_COMPLETED;
import static io.berth.conformance.histories.volumes.StorageBeans.CAPACITIES;
import static io.berth.conformance.histories.volumes.StorageBeans.CLAIMS;
import static io.berth.conformance.histories.volumes.StorageBeans.CSI_NODES;
import static io.berth.conformance.histories.volumes.StorageBeans.DISK_DRIVER;
import static io.berth.conformance.histories.volumes.StorageBeans.DRIVERS;
import static io.berth.conformance.histories.volumes.StorageBeans.EXCLUSIVE;
import static io.berth.conformance.histories.volumes.StorageBeans.FENCED;
import static io.berth.conformance.histories.volumes.StorageBeans.FIRST_ZONE;
import static io.berth.conformance.histories.volumes.StorageBeans.IMMEDIATE;
import static io.berth.conformance.histories.volumes.StorageBeans.LOCAL;
import static io.berth.conformance.histories.volumes.StorageBeans.SELECTED_NODE;
import static io.berth.conformance.histories.volumes.StorageBeans.THIN;
import static io.berth.conformance.histories.volumes.StorageBeans.VOLUMES;
import static io.berth.conformance.histories.volumes.StorageBeans.ZONAL;
import static io.berth.conformance.histories.volumes.StorageBeans.ZONE;

import io.berth.conformance.histories.Seen;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An evaluation of the objects that {@link StorageBeans} makes, without indexes or assumed bindings. Shares no code with the plugins. */
final class NaiveStorage {
  private final Seen seen;
  private final Map<String, PersistentVolumeClaim> claims = new TreeMap<>();
  private final Map<String, PersistentVolume> volumes = new TreeMap<>();

  NaiveStorage(Seen seen) {
    this.seen = seen;
    seen.all(CLAIMS).forEach(claim -> claims.put(key(claim), claim));
    seen.all(VOLUMES).forEach(volume -> volumes.put(volume.getMetadata().getName(), volume));
  }

  /** Replaces what was seen of a volume. */
  void put(PersistentVolume volume) {
    volumes.put(volume.getMetadata().getName(), volume);
  }

  static String key(HasMetadata object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  static List<String> claimKeys(Pod pod) {
    return pod.getSpec().getVolumes().stream().filter(volume -> volume.getIscsi() == null).map(volume -> claimKey(pod, volume)).toList();
  }

  private static String claimKey(Pod pod, Volume volume) {
    return volume.getEphemeral() != null ? key(pod) + "-" + volume.getName()
        : pod.getMetadata().getNamespace() + "/" + volume.getPersistentVolumeClaim().getClaimName();
  }

  static @Nullable String annotation(HasMetadata object, String name) {
    return Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.<String, String>of()).get(name);
  }

  static boolean isBound(PersistentVolumeClaim claim) {
    return claim.getSpec().getVolumeName() != null && annotation(claim, BIND_COMPLETED) != null;
  }

  static boolean isReservedFor(PersistentVolume volume, PersistentVolumeClaim claim) {
    return volume.getSpec().getClaimRef() != null && claim.getMetadata().getUid().equals(volume.getSpec().getClaimRef().getUid());
  }

  static String className(PersistentVolumeClaim claim) {
    return claim.getSpec().getStorageClassName();
  }

  /** Returns those of the pod's claims that exist. */
  List<PersistentVolumeClaim> claimsOf(Pod pod) {
    return claimKeys(pod).stream().flatMap(key -> Stream.ofNullable(claims.get(key))).toList();
  }

  @Nullable PersistentVolume volumeOf(PersistentVolumeClaim claim) {
    return isBound(claim) ? volumes.get(claim.getSpec().getVolumeName()) : null;
  }

  /** A node without a zone passes a volume's zone label. */
  static boolean reaches(Node node, PersistentVolume volume) {
    Map<String, String> labels = node.getMetadata().getLabels();
    String zone = Objects.requireNonNullElse(volume.getMetadata().getLabels(), Map.<String, String>of()).get(ZONE);
    VolumeNodeAffinity affinity = volume.getSpec().getNodeAffinity();
    return (zone == null || zone.equals(labels.getOrDefault(ZONE, zone)))
        && (affinity == null || affinity.getRequired().getNodeSelectorTerms().get(0).getMatchExpressions().stream()
            .allMatch(rule -> rule.getValues().contains(labels.getOrDefault(rule.getKey(), ""))));
  }

  /** Returns why a claim of the pod has no volume on the node and cannot get one, or {@code null}. */
  @Nullable String missingVolume(Pod pod, Node node) {
    for (Volume volume : pod.getSpec().getVolumes()) {
      PersistentVolumeClaim claim = volume.getIscsi() != null ? null : claims.get(claimKey(pod, volume));
      if (volume.getIscsi() == null && (claim == null || (volume.getEphemeral() != null && !claim.hasOwnerReferenceFor(pod)))) {
        return "the claim of volume " + volume.getName() + " is missing";
      }
    }
    Set<PersistentVolume> taken = Collections.newSetFromMap(new IdentityHashMap<>());
    for (PersistentVolumeClaim claim : claimsOf(pod).stream().sorted(Comparator.comparingLong(NaiveStorage::request)).toList()) {
      PersistentVolume volume = volumeOf(claim);
      if (isBound(claim) ? volume == null || !reaches(node, volume) : !canBind(claim, node, taken)) {
        return "claim " + key(claim) + " has no volume that the node reaches";
      }
    }
    return null;
  }

  private boolean canBind(PersistentVolumeClaim claim, Node node, Set<PersistentVolume> taken) {
    String selected = annotation(claim, SELECTED_NODE);
    Map<String, String> labels = node.getMetadata().getLabels();
    if (selected != null && !selected.equals(node.getMetadata().getName())) {
      return false;
    }
    return switch (className(claim)) {
      case ZONAL -> true;
      case FENCED -> FIRST_ZONE.equals(labels.get(ZONE));
      case THIN -> hasCapacity(node, List.of(claim));
      case LOCAL -> candidates(claim).filter(volume -> reaches(node, volume) && !taken.contains(volume))
          .min(Comparator.comparingLong(NaiveStorage::size)).map(taken::add).orElse(false);
      default -> false;
    };
  }

  /** Returns whether the node's published capacity has room for the new volumes of all these claims together. */
  boolean hasCapacity(Node node, List<PersistentVolumeClaim> together) {
    long wanted = together.stream().mapToLong(NaiveStorage::request).sum();
    return seen.all(CAPACITIES).stream().anyMatch(capacity -> bytes(capacity.getCapacity()) >= wanted
        && node.getMetadata().getLabels().entrySet().containsAll(capacity.getNodeTopology().getMatchLabels().entrySet()));
  }

  /** Returns whether the claim's volume is yet to be taken from a published capacity. */
  static boolean needsCapacity(PersistentVolumeClaim claim) {
    return !isBound(claim) && className(claim).equals(THIN);
  }

  /** Returns the volumes that are reserved for the claim if there are any, else the available ones that are large enough. */
  private Stream<PersistentVolume> candidates(PersistentVolumeClaim claim) {
    return isReserved(claim) ? volumes.values().stream().filter(volume -> isReservedFor(volume, claim))
        : volumes.values().stream().filter(volume -> volume.getSpec().getClaimRef() == null
            && "Available".equals(volume.getStatus().getPhase()) && size(volume) >= request(claim));
  }

  boolean isReserved(PersistentVolumeClaim claim) {
    return volumes.values().stream().anyMatch(volume -> isReservedFor(volume, claim));
  }

  /** Returns why the pod cannot have a disk or claim beside the pods of its node, or beside all placed pods; or {@code null}. */
  @Nullable String conflict(Pod pod, List<Pod> onNode, List<Pod> placed) {
    for (Volume own : pod.getSpec().getVolumes()) {
      if (own.getIscsi() != null && onNode.stream().flatMap(other -> other.getSpec().getVolumes().stream())
          .anyMatch(used -> used.getIscsi() != null && used.getIscsi().getIqn().equals(own.getIscsi().getIqn())
              && !(used.getIscsi().getReadOnly() && own.getIscsi().getReadOnly()))) {
        return "disk " + own.getName() + " is in use";
      }
    }
    return claimsOf(pod).stream().filter(claim -> claim.getSpec().getAccessModes().contains(EXCLUSIVE))
        .filter(claim -> placed.stream().anyMatch(other -> claimKeys(other).contains(key(claim))))
        .map(claim -> "claim " + key(claim) + " is in use").findFirst().orElse(null);
  }

  /** Returns the attached disks that the pods need, each by its volume's name or, without a volume, by its claim's key. */
  Set<String> disks(List<Pod> pods) {
    Set<String> disks = new TreeSet<>();
    for (PersistentVolumeClaim claim : pods.stream().flatMap(pod -> claimsOf(pod).stream()).toList()) {
      PersistentVolume volume = volumeOf(claim);
      if (volume == null ? Set.of(ZONAL, FENCED, IMMEDIATE).contains(className(claim)) : isDisk(volume)) {
        disks.add(volume == null ? key(claim) : volume.getMetadata().getName());
      }
    }
    return disks;
  }

  private static boolean isDisk(@Nullable PersistentVolume volume) {
    return volume != null && volume.getSpec().getCsi() != null && DISK_DRIVER.equals(volume.getSpec().getCsi().getDriver());
  }

  /** Returns the names of the disks that are attached to the node. */
  Set<String> attached(String node) {
    return seen.all(ATTACHMENTS).stream().map(VolumeAttachment::getSpec).filter(spec -> spec.getNodeName().equals(node))
        .map(spec -> spec.getSource().getPersistentVolumeName()).filter(name -> isDisk(volumes.get(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns how many disks the node can attach; -1 if it lacks the driver and the driver is required. */
  int limit(String node) {
    boolean required = seen.all(DRIVERS).stream()
        .anyMatch(driver -> Boolean.TRUE.equals(driver.getSpec().getPreventPodSchedulingIfMissing()));
    return seen.all(CSI_NODES).stream().filter(csiNode -> csiNode.getMetadata().getName().equals(node)).findFirst()
        .map(csiNode -> csiNode.getSpec().getDrivers().get(0).getAllocatable().getCount()).orElse(required ? -1 : Integer.MAX_VALUE);
  }

  private static long request(PersistentVolumeClaim claim) {
    return bytes(claim.getSpec().getResources().getRequests().get("storage"));
  }

  private static long size(PersistentVolume volume) {
    return bytes(volume.getSpec().getCapacity().get("storage"));
  }

  private static long bytes(@Nullable Quantity quantity) {
    return Objects.requireNonNull(quantity).getNumericalAmount().longValue();
  }
}
