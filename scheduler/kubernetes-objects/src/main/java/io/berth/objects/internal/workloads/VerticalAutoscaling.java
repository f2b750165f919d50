package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.stream.Stream;

/** The traces of the Vertical Pod Autoscaler on pods. Plans and simulations read them to predict the size of a workload's next pod. */
public final class VerticalAutoscaling {
  private VerticalAutoscaling() {}

  /** Returns whether the autoscaler has set the pod's requests. Its webhook then sets those of the workload's new pods too. */
  public static boolean hasSized(Pod pod) {
    Map<String, String> annotations = requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of());
    return Stream.of(AnnotationKeys.VPA_UPDATES, AnnotationKeys.VPA_IN_PLACE_UPDATED)
        .anyMatch(key -> !requireNonNullElse(annotations.get(key), "").isEmpty());
  }
}
