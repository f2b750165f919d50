package io.berth.whatif.internal.engine;

import io.berth.manifests.Manifest;
import io.berth.objects.internal.workloads.JobSetPods;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells which succeeded pods of a dump may count for a gang, before a scheduler has read their groups. */
final class PossibleGangs {
  /** The keys of the living pods, and of the PodGroups that are in a CompositePodGroup. */
  private final Set<String> keys = new HashSet<>();

  PossibleGangs(List<Manifest> input, List<Pod> living) {
    living.forEach(pod -> keys.add(keyOf(pod)));
    for (Manifest manifest : input) {
      if (manifest.object() instanceof PodGroup group && group.getSpec() != null
          && group.getSpec().getParentCompositePodGroupName() != null) {
        keys.add(group.getMetadata().getNamespace() + "/" + group.getMetadata().getName());
      }
    }
  }

  /** Returns whether the pod is in a CompositePodGroup, or shares its PodGroup, JobSet or owner with a living pod. */
  boolean mayCount(Pod succeeded) {
    return keys.contains(keyOf(succeeded));
  }

  private static String keyOf(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    return meta.getNamespace() + "/" + SimulatedGangs.groupNamedBy(pod)
        .or(() -> Optional.ofNullable(meta.getLabels().get(JobSetPods.NAME_LABEL)))
        .or(() -> meta.getOwnerReferences().stream().map(OwnerReference::getUid).findFirst())
        .orElse(meta.getUid());
  }
}
