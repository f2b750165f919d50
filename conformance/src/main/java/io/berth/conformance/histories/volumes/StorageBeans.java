package io.berth.conformance.histories.volumes;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorLabelRequirement;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.List;

/** The storage objects of a history. Sizes are in GiB. */
final class StorageBeans {
  static final ResourceKind<PersistentVolumeClaim> CLAIMS = ResourceKind.of(PersistentVolumeClaim.class);
  static final ResourceKind<PersistentVolume> VOLUMES = ResourceKind.of(PersistentVolume.class);
  static final ResourceKind<CSINode> CSI_NODES = ResourceKind.of(CSINode.class);
  static final ResourceKind<CSIDriver> DRIVERS = ResourceKind.of(CSIDriver.class);
  static final ResourceKind<CSIStorageCapacity> CAPACITIES = ResourceKind.of(CSIStorageCapacity.class);
  static final ResourceKind<VolumeAttachment> ATTACHMENTS = ResourceKind.of(VolumeAttachment.class);

  /** The class of existing volumes, without a provisioner. */
  static final String LOCAL = "local";
  /** The class of attached disks that are provisioned in the pod's zone. */
  static final String ZONAL = "zonal";
  /** Like {@link #ZONAL}, but only in {@link #FIRST_ZONE}. */
  static final String FENCED = "fenced";
  /** The class of attached disks that are provisioned at once, in any zone. */
  static final String IMMEDIATE = "immediate";
  /** The class of volumes that are provisioned on the pod's node, by a driver that publishes its capacity. */
  static final String THIN = "thin";

  /** The driver of attached disks, which has a limit on each node. */
  static final String DISK_DRIVER = "disk.example.com";
  static final String ZONE = "topology.kubernetes.io/zone";
  static final String HOST = "kubernetes.io/hostname";
  static final String FIRST_ZONE = "z0";
  static final String BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
  static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";
  static final String EXCLUSIVE = "ReadWriteOncePod";

  private static final String THIN_DRIVER = "thin.example.com";

  private StorageBeans() {}

  static List<HasMetadata> classesAndDrivers(boolean driverRequired) {
    return List.of(
        delayed(LOCAL, "kubernetes.io/no-provisioner").build(),
        delayed(ZONAL, DISK_DRIVER).build(),
        delayed(FENCED, DISK_DRIVER).withAllowedTopologies(
            new TopologySelectorTerm(List.of(new TopologySelectorLabelRequirement(ZONE, List.of(FIRST_ZONE))))).build(),
        delayed(IMMEDIATE, DISK_DRIVER).withVolumeBindingMode("Immediate").build(),
        delayed(THIN, THIN_DRIVER).build(),
        new CSIDriverBuilder().withMetadata(named(DISK_DRIVER))
            .withNewSpec().withPreventPodSchedulingIfMissing(driverRequired).endSpec().build(),
        new CSIDriverBuilder().withMetadata(named(THIN_DRIVER))
            .withNewSpec().withStorageCapacity(true).withAttachRequired(false).endSpec().build());
  }

  private static StorageClassBuilder delayed(String name, String provisioner) {
    return new StorageClassBuilder().withMetadata(named(name)).withProvisioner(provisioner).withVolumeBindingMode("WaitForFirstConsumer");
  }

  static CSINode csiNode(String node, int limit) {
    return new CSINodeBuilder().withMetadata(named(node)).withNewSpec()
        .addNewDriver().withName(DISK_DRIVER).withNodeID(node).withTopologyKeys(ZONE).withNewAllocatable(limit).endDriver()
        .addNewDriver().withName(THIN_DRIVER).withNodeID(node).withTopologyKeys(HOST).endDriver()
        .endSpec().build();
  }

  static CSIStorageCapacity capacity(String node, int size) {
    return new CSIStorageCapacityBuilder().withNewMetadata().withNamespace("default").withName(node).endMetadata()
        .withStorageClassName(THIN).withCapacity(gibibytes(size))
        .withNewNodeTopology().addToMatchLabels(HOST, node).endNodeTopology().build();
  }

  /** Returns an existing volume that the nodes with this label reach. */
  static PersistentVolume localVolume(String name, int size, String key, String value) {
    var term = new NodeSelectorTerm(List.of(new NodeSelectorRequirement(key, "In", List.of(value))), List.of());
    return volume(name, size).editSpec().withStorageClassName(LOCAL).withNewLocal().withPath("/mnt/" + name).endLocal()
        .withNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(term)))).endSpec().build();
  }

  /** Returns a disk that is reserved for the claim and states its zone by a label only. */
  static PersistentVolume labelledVolume(PersistentVolumeClaim claim, int size, String zone) {
    ObjectMeta meta = claim.getMetadata();
    String name = "old-" + meta.getUid();
    return volume(name, size).editMetadata().addToLabels(ZONE, zone).endMetadata()
        .editSpec().withStorageClassName("").withNewCsi().withDriver(DISK_DRIVER).withVolumeHandle(name).endCsi()
        .withNewClaimRef().withNamespace(meta.getNamespace()).withName(meta.getName()).withUid(meta.getUid()).endClaimRef()
        .endSpec().build();
  }

  private static PersistentVolumeBuilder volume(String name, int size) {
    return new PersistentVolumeBuilder().withMetadata(named(name))
        .withNewSpec().withAccessModes("ReadWriteOnce", EXCLUSIVE).addToCapacity("storage", gibibytes(size)).endSpec()
        .withNewStatus().withPhase("Available").endStatus();
  }

  static PersistentVolumeClaimSpec claimSpec(String className, int size, boolean exclusive) {
    return new PersistentVolumeClaimSpecBuilder().withStorageClassName(className).withAccessModes(exclusive ? EXCLUSIVE : "ReadWriteOnce")
        .withNewResources().addToRequests("storage", gibibytes(size)).endResources().build();
  }

  private static Quantity gibibytes(int size) {
    return new Quantity(size + "Gi");
  }

  private static ObjectMeta named(String name) {
    return new ObjectMetaBuilder().withName(name).build();
  }
}
