package io.berth.whatif.internal.input;

import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Recovers the template that a pod was made from. */
public final class PodTemplates {

  /** Labels that controllers and the API server add to each pod. */
  private static final Set<String> ADDED_LABELS = Set.of(
      "controller-revision-hash", "pod-template-generation", "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index",
      "batch.kubernetes.io/job-completion-index", "topology.kubernetes.io/zone", "topology.kubernetes.io/region");

  private PodTemplates() {}

  /** Returns a copy of the pod's labels, annotations and spec, without its node and what admission adds again. */
  public static PodTemplateSpec of(Pod pod) {
    var metadata = new ObjectMeta();
    metadata.getLabels().putAll(pod.getMetadata().getLabels());
    metadata.getLabels().keySet().removeAll(ADDED_LABELS);
    metadata.getAnnotations().putAll(pod.getMetadata().getAnnotations());
    metadata.getAnnotations().remove(AnnotationKeys.LAST_CHECKPOINT);
    PodSpec spec = new PodSpecBuilder(pod.getSpec()).build();
    spec.setNodeName(null);
    spec.setPriority(null);
    spec.setPreemptionPolicy(null);
    spec.setOverhead(Map.of());
    spec.setEphemeralContainers(List.of());
    return new PodTemplateSpec(metadata, spec);
  }
}
