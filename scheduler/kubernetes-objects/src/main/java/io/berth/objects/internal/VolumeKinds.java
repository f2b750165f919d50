package io.berth.objects.internal;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.List;

/** The seven kinds that volume scheduling reads. */
public final class VolumeKinds {
  public static final ResourceKind<PersistentVolumeClaim> CLAIMS = ResourceKind.of(PersistentVolumeClaim.class);
  public static final ResourceKind<PersistentVolume> VOLUMES = ResourceKind.of(PersistentVolume.class);
  public static final ResourceKind<StorageClass> CLASSES = ResourceKind.of(StorageClass.class);
  public static final ResourceKind<CSINode> CSI_NODES = ResourceKind.of(CSINode.class);
  public static final ResourceKind<CSIDriver> DRIVERS = ResourceKind.of(CSIDriver.class);
  public static final ResourceKind<CSIStorageCapacity> CAPACITIES = ResourceKind.of(CSIStorageCapacity.class);
  public static final ResourceKind<VolumeAttachment> ATTACHMENTS = ResourceKind.of(VolumeAttachment.class);
  public static final List<ResourceKind<?>> ALL = List.of(CLAIMS, VOLUMES, CLASSES, CSI_NODES, DRIVERS, CAPACITIES, ATTACHMENTS);

  private VolumeKinds() {}
}
