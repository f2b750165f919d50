package io.berth.benchmarks;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The storage of workloads: an attach limit for each node, and a bound claim for each pod. */
final class Disks {
  private static final String DRIVER = "disk.example.com";
  private static final Map<String, Quantity> SIZE = Map.of("storage", new Quantity("1Gi"));
  private static final int ZONES = 10;

  private Disks() {}

  static String name(int pod) {
    return String.format(Locale.ROOT, "disk-%06d", pod);
  }

  /** Returns a zonal volume for each measured pod. */
  static List<HasMetadata> zonal(int nodes, int pods) {
    List<HasMetadata> objects = new ArrayList<>(Workload.times(nodes, i -> csiNode(i, 25)));
    for (int i = 0; i < pods; i++) {
      var zone = new NodeSelectorTerm(List.of(Pods.isIn(Nodes.ZONE, "zone-" + i % Math.min(nodes, ZONES))), List.of());
      PersistentVolume volume = volume(name(i), "ReadWriteOnce");
      volume.getSpec().setNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(zone))));
      objects.addAll(List.of(volume, claim(volume)));
    }
    return objects;
  }

  /** Returns a volume that any node can attach for each measured pod, and a running pod with such a volume on each node. */
  static List<HasMetadata> attached(int nodes, int pods) {
    List<HasMetadata> objects = new ArrayList<>(Workload.times(nodes, i -> csiNode(i, 39)));
    for (int i = 0; i < pods + nodes; i++) {
      PersistentVolume volume = volume(name(i), "ReadOnlyMany");
      objects.addAll(List.of(volume, claim(volume)));
    }
    objects.addAll(Workload.times(nodes, i -> Pods.running(Pods.withVolume(Pods.light(i), name(pods + i)), i, i)));
    return objects;
  }

  private static CSINode csiNode(int i, int attachLimit) {
    return new CSINodeBuilder().withNewMetadata().withName(Nodes.name(i)).endMetadata().withNewSpec().addNewDriver()
        .withName(DRIVER).withNodeID(Nodes.name(i)).withNewAllocatable(attachLimit).endDriver().endSpec().build();
  }

  private static PersistentVolume volume(String name, String accessMode) {
    return new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
        .withCapacity(SIZE).withAccessModes(accessMode).withNewClaimRef().withNamespace("default").withName(name).endClaimRef()
        .withNewCsi().withDriver(DRIVER).withVolumeHandle(name).endCsi().endSpec().build();
  }

  private static PersistentVolumeClaim claim(PersistentVolume volume) {
    String name = volume.getMetadata().getName();
    return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name)
        .addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata().withNewSpec().withVolumeName(name)
        .withAccessModes(volume.getSpec().getAccessModes()).withNewResources().withRequests(SIZE).endResources().endSpec().build();
  }
}
