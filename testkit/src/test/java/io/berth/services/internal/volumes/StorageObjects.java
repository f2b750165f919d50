package io.berth.services.internal.volumes;

import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;

/** Volumes and claims of the class {@code fast}. */
final class StorageObjects {
  static final String HOST = "kubernetes.io/hostname";

  private StorageObjects() {}

  /** Returns an available volume that every node reaches. */
  static PersistentVolumeBuilder volume(String name, String size) {
    return new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata()
        .withNewSpec().withStorageClassName("fast").withAccessModes("ReadWriteOnce").addToCapacity("storage", new Quantity(size)).endSpec()
        .withNewStatus().withPhase("Available").endStatus();
  }

  static PersistentVolumeBuilder reachableFrom(String label, String value, PersistentVolumeBuilder volume) {
    var term = new NodeSelectorTerm(List.of(new NodeSelectorRequirement(label, "In", List.of(value))), List.of());
    return volume.editSpec().withNewNodeAffinity().withRequired(new NodeSelector(List.of(term))).endNodeAffinity().endSpec();
  }

  /** Returns an unbound claim whose UID is its name. */
  static PersistentVolumeClaimBuilder claim(String name, String size) {
    return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).endMetadata()
        .withNewSpec().withStorageClassName("fast").withAccessModes("ReadWriteOnce")
        .withNewResources().addToRequests("storage", new Quantity(size)).endResources().endSpec();
  }

  static VolumeInfo info(PersistentVolumeBuilder volume) {
    return new VolumeInfo(volume.build());
  }

  static VolumeClaimInfo info(PersistentVolumeClaimBuilder claim) {
    return new VolumeClaimInfo(claim.build());
  }
}
