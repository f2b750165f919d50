package io.berth.fit;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.objects.internal.workloads.Jobs;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the declarations of gangs that a profile does not read, so that it places their pods one by one. */
final class UnreadGangs {
  private UnreadGangs() {}

  /** Returns the remedy if a pod that is in no group, or one of its owners, declares such a gang. */
  static Optional<String> remedy(Pod pod, List<HasMetadata> owners, Profile profile, FeatureGates gates) {
    if (pod.getSpec().getSchedulingGroup() != null) {
      return gates.enabled(FeatureGates.GENERIC_WORKLOAD) ? Optional.empty() : Optional.of("enable the feature gate GenericWorkload");
    }
    if (owners.stream().anyMatch(Jobs::hasGangPolicy)) {
      return Optional.of("a Job's spec.scheduling is not read; give its PodGroup to with(), and name it in the template's schedulingGroup");
    }
    return pluginFor(pod, owners).filter(name -> profile.plugins().stream().noneMatch(plugin -> plugin.name().equals(name)))
        .map(name -> "enable the plugin " + name);
  }

  private static Optional<String> pluginFor(Pod pod, List<HasMetadata> owners) {
    if (annotations(pod).containsKey("scheduling.k8s.io/group-name")) {
      return Optional.of("VolcanoPodGroups");
    }
    if (requireNonNullElse(pod.getMetadata().getLabels(), Map.of()).containsKey("scheduling.x-k8s.io/pod-group")) {
      return Optional.of("SchedulerPluginsPodGroups");
    }
    boolean hasMinimum =
        owners.stream().anyMatch(owner -> !annotations(owner).getOrDefault("kai.scheduler/batch-min-member", "1").matches("[01]"));
    return hasMinimum || annotations(pod).containsKey("pod-group-name") ? Optional.of("KaiPodGroups") : Optional.empty();
  }

  private static Map<String, String> annotations(HasMetadata object) {
    return requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
  }
}
