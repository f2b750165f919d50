package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the size of the pods that a workload will create next, from its template. */
final class NextPods {
  private NextPods() {}

  /** Returns {@code null} for a set that may keep its old pods. */
  static @Nullable PodSpec of(StatefulSetSpec set) {
    var strategy = set.getUpdateStrategy();
    boolean keepsOldPods = strategy != null && ("OnDelete".equals(strategy.getType())
        || (strategy.getRollingUpdate() != null && requireNonNullElse(strategy.getRollingUpdate().getPartition(), 0) > 0));
    return keepsOldPods ? null : of(set.getTemplate());
  }

  /** Returns a spec with only the requests and claims of the template, or {@code null} if there is none, as in an older recording. */
  static @Nullable PodSpec of(@Nullable PodTemplateSpec template) {
    if (template == null || template.getSpec() == null) {
      return null;
    }
    var spec = new PodSpec();
    spec.setContainers(template.getSpec().getContainers().stream().map(NextPods::withRequestsOnly).toList());
    spec.setInitContainers(template.getSpec().getInitContainers().stream().map(NextPods::withRequestsOnly).toList());
    spec.setResources(template.getSpec().getResources());
    spec.setResourceClaims(template.getSpec().getResourceClaims());
    return spec;
  }

  /** The API server turns a limit into a missing request only in pods, and GPUs mostly have just a limit. */
  private static Container withRequestsOnly(Container container) {
    var resources = new ResourceRequirements();
    if (container.getResources() != null) {
      resources.getRequests().putAll(requireNonNullElse(container.getResources().getLimits(), Map.of()));
      resources.getRequests().putAll(requireNonNullElse(container.getResources().getRequests(), Map.of()));
    }
    var trimmed = new Container();
    trimmed.setName(container.getName());
    trimmed.setRestartPolicy(container.getRestartPolicy());
    trimmed.setResources(resources);
    return trimmed;
  }
}
