package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Manifest;
import io.berth.framework.podgroup.internal.JobSetPods;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells which pods may be in one gang, before a scheduler has read their groups. */
final class PossibleGangs {
  /** The PodGroups that are in a CompositePodGroup, as {@code namespace/name}. */
  private final Set<String> children = new HashSet<>();

  PossibleGangs(List<Manifest> input) {
    for (Manifest manifest : input) {
      if (manifest.object() instanceof PodGroup group && group.getSpec() != null
          && group.getSpec().getParentCompositePodGroupName() != null) {
        children.add(group.getMetadata().getNamespace() + "/" + group.getMetadata().getName());
      }
    }
  }

  /** Returns a key that all members of a gang share. Other pods may have it too: all CompositePodGroups of a namespace have one key. */
  String keyOf(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    String namespace = meta.getNamespace() + "/";
    return namespace + SimulatedGangs.groupNamedBy(pod).map(group -> children.contains(namespace + group) ? "" : group)
        .or(() -> Optional.ofNullable(meta.getLabels().get(JobSetPods.NAME_LABEL)))
        .or(() -> meta.getOwnerReferences().stream().map(OwnerReference::getUid).findFirst())
        .orElse(meta.getUid());
  }
}
