package io.berth.plugins.volumes;

import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.Capacity;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.InTreePlugin;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The events after which a pod that a volume plugin rejected is tried again. Three hints wake more pods than upstream's, which miss them:
 * see {@link #attachmentDeleted}, {@link #capacityNoLongerTracked} and {@link #diskFreed}.
 *
 * <p>Source: the {@code EventsToRegister} of the four plugins in pkg/scheduler/framework/plugins, v1.38.0-rc.0.
 */
final class VolumeHints {
  private static final ActionType ADD_OR_UPDATE = ActionType.ADD.or(ActionType.UPDATE);
  private static final ClusterEventWithHint<?> NODE_LABELS =
      ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.UPDATE_NODE_LABEL);

  static final List<ClusterEventWithHint<?>> RESTRICTIONS = List.of(
      ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, (pod, old, none) -> when(old != null && diskFreed(pod, old))),
      ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD),
      ownClaim(ActionType.ADD, PodVolumes::persistentClaimNames));

  static final List<ClusterEventWithHint<?>> LIMITS = List.of(
      ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD), // unlike upstream: a node may be seen after its CSINode, or have none
      VolumeKinds.CSI_NODES.on(ActionType.ADD),
      VolumeKinds.CSI_NODES.on(ActionType.UPDATE).hint((pod, old, now) -> when(old == null || now == null || limitRaised(old, now))),
      ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, (pod, old, none) -> when(old != null && slotFreed(old))),
      ownClaim(ActionType.ADD, PodVolumes::claimNames),
      VolumeKinds.ATTACHMENTS.on(ActionType.DELETE).hint((pod, old, none) -> when(old == null || attachmentDeleted(pod, old))));

  static final List<ClusterEventWithHint<?>> BINDING = List.of(
      VolumeKinds.CLASSES.on(ADD_OR_UPDATE).hint(changed(StorageClass::getAllowedTopologies)),
      ownClaim(ADD_OR_UPDATE, PodVolumes::claimNames),
      VolumeKinds.VOLUMES.on(ADD_OR_UPDATE),
      NODE_LABELS,
      VolumeKinds.CSI_NODES.on(ADD_OR_UPDATE).hint(changed(node -> NodeDrivers.of(node).migratedPlugins())),
      VolumeKinds.DRIVERS.on(ActionType.UPDATE).hint((pod, old, now) -> when(now == null || capacityNoLongerTracked(pod, old, now))),
      VolumeKinds.CAPACITIES.on(ADD_OR_UPDATE).hint((pod, old, now) -> when(old == null || now == null || capacityRaised(old, now))));

  static final List<ClusterEventWithHint<?>> ZONE = List.of(
      VolumeKinds.CLASSES.on(ActionType.ADD).hint((pod, none, now) -> when(now != null && ClassInfo.of(now).delayed())),
      NODE_LABELS,
      ownClaim(ADD_OR_UPDATE, PodVolumes::persistentClaimNames),
      VolumeKinds.VOLUMES.on(ADD_OR_UPDATE).hint(changed(volume -> new VolumeInfo(volume).reach().zones())));

  private VolumeHints() {}

  private static QueueingHint when(boolean worthAnAttempt) {
    return worthAnAttempt ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  private static <T> QueueingHintFn<T> changed(Function<T, @Nullable Object> part) {
    return (pod, old, now) -> when(old == null || now == null || !Objects.equals(part.apply(old), part.apply(now)));
  }

  private static ClusterEventWithHint<?> ownClaim(ActionType actions, Function<Pod, List<String>> names) {
    return VolumeKinds.CLAIMS.on(actions).hint((pod, old, claim) -> when(claim != null
        && pod.namespace().equals(claim.getMetadata().getNamespace()) && names.apply(pod.pod()).contains(claim.getMetadata().getName())));
  }

  /** Upstream looks only at pods of the same namespace, although inline disks conflict across namespaces. */
  private static boolean diskFreed(PodInfo pod, PodInfo deleted) {
    return VolumeRestrictions.conflictingVolume(pod, deleted) != null || (pod.namespace().equals(deleted.namespace())
        && !Collections.disjoint(PodVolumes.persistentClaimNames(pod.pod()), PodVolumes.persistentClaimNames(deleted.pod())));
  }

  private static boolean slotFreed(PodInfo deleted) {
    return !(deleted.nodeName().isEmpty() && deleted.nominatedNodeName().isEmpty()) && NodeVolumeLimits.mayAttach(deleted.pod());
  }

  private static boolean limitRaised(CSINode old, CSINode now) {
    Map<String, Integer> before = NodeDrivers.of(old).limits();
    return NodeDrivers.of(now).limits().entrySet().stream().anyMatch(limit -> limit.getValue() > before.getOrDefault(limit.getKey(), 0));
  }

  /** Upstream misses pods whose claims are all ephemeral. */
  private static boolean attachmentDeleted(PodInfo pod, VolumeAttachment attachment) {
    String attacher = attachment.getSpec() == null ? "" : attachment.getSpec().getAttacher();
    return !PodVolumes.claimNames(pod.pod()).isEmpty()
        || PodVolumes.of(pod.pod()).stream().map(InTreePlugin::disk).anyMatch(disk -> disk != null && disk.driver().equals(attacher));
  }

  /** Upstream looks only at inline CSI volumes, although capacity is checked for claims. */
  private static boolean capacityNoLongerTracked(PodInfo pod, @Nullable CSIDriver old, CSIDriver now) {
    String driver = now.getMetadata().getName();
    return tracksCapacity(old) && !tracksCapacity(now) && (!PodVolumes.claimNames(pod.pod()).isEmpty()
        || PodVolumes.of(pod.pod()).stream().anyMatch(volume -> volume.getCsi() != null && driver.equals(volume.getCsi().getDriver())));
  }

  private static boolean tracksCapacity(@Nullable CSIDriver driver) {
    return driver != null && driver.getSpec() != null && Boolean.TRUE.equals(driver.getSpec().getStorageCapacity());
  }

  private static boolean capacityRaised(CSIStorageCapacity old, CSIStorageCapacity now) {
    ExactQuantity before = Capacity.of(old).limit();
    ExactQuantity after = Capacity.of(now).limit();
    return after != null && (before == null || after.compareTo(before) > 0);
  }
}
