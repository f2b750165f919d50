package io.berth.benchmarks;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The storage of the workload {@code volumes}: an attach limit for each node, and a claim with a zonal volume for each pod. */
final class Disks {
  private static final String DRIVER = "disk.example.com";
  private static final int ATTACH_LIMIT = 25;
  private static final int ZONES = 10;

  private Disks() {}

  static String name(int pod) {
    return String.format(Locale.ROOT, "disk-%06d", pod);
  }

  static List<HasMetadata> of(int nodes, int pods) {
    List<HasMetadata> objects = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      objects.add(new CSINodeBuilder().withNewMetadata().withName(Workload.nodeName(i)).endMetadata().withNewSpec().addNewDriver()
          .withName(DRIVER).withNodeID(Workload.nodeName(i)).withNewAllocatable(ATTACH_LIMIT).endDriver().endSpec().build());
    }
    Map<String, Quantity> size = Map.of("storage", new Quantity("1Gi"));
    for (int i = 0; i < pods; i++) {
      var zone = new NodeSelectorRequirement("topology.kubernetes.io/zone", "In", List.of("zone-" + i % Math.min(nodes, ZONES)));
      objects.add(new PersistentVolumeBuilder().withNewMetadata().withName(name(i)).endMetadata().withNewSpec()
          .withCapacity(size).withAccessModes("ReadWriteOnce").withNewClaimRef().withNamespace("default").withName(name(i)).endClaimRef()
          .withNewCsi().withDriver(DRIVER).withVolumeHandle(name(i)).endCsi()
          .withNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(new NodeSelectorTerm(List.of(zone), List.of())))))
          .endSpec().build());
      objects.add(new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name(i))
          .addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata().withNewSpec().withVolumeName(name(i))
          .withAccessModes("ReadWriteOnce").withNewResources().withRequests(size).endResources().endSpec().build());
    }
    return objects;
  }
}
