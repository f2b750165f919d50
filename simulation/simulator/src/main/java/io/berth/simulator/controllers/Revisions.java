package io.berth.simulator.controllers;

import io.berth.objects.internal.Beans;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The templates that one StatefulSet or DaemonSet has had, by the names that its pods carry as a label. The first template may have been
 * named by another controller, such as upstream's in a dump; that name is kept, so that taking over starts no rollout.
 */
final class Revisions {
  static final String LABEL = "controller-revision-hash";

  private final Map<String, PodTemplateSpec> templates = new LinkedHashMap<>();
  private final String first;

  /**
   * Starts with the workload's present template.
   *
   * @param inherited the name that the template has already, if any
   */
  Revisions(PodTemplateSpec template, @Nullable String inherited) {
    first = inherited == null ? hash(template) : inherited;
    templates.put(first, template);
  }

  /** Returns the revision that the pods of this template carry: its own hash if a pod has it, or else that of the newest pod. */
  static @Nullable String latest(PodTemplateSpec template, List<Pod> pods) {
    String own = hash(template);
    Comparator<Pod> order =
        Comparator.comparing((Pod pod) -> own.equals(label(pod))).thenComparing(pod -> pod.getMetadata().getCreationTimestamp());
    return pods.stream().max(order).map(Revisions::label).orElse(null);
  }

  /** Returns whether a status describes the present spec. A status without a generation is assumed to. */
  static boolean isObserved(HasMetadata workload, @Nullable Long observedGeneration) {
    return observedGeneration == null || observedGeneration >= Objects.requireNonNullElse(workload.getMetadata().getGeneration(), 0L);
  }

  String of(PodTemplateSpec template) {
    for (var known : templates.entrySet()) {
      if (known.getValue().equals(template)) {
        return known.getKey();
      }
    }
    String name = hash(template);
    templates.put(name, template);
    return name;
  }

  /** Returns the pod's revision; a pod without the label has the first one. */
  String of(Pod pod) {
    return Objects.requireNonNullElse(label(pod), first);
  }

  PodTemplateSpec template(String revision, PodTemplateSpec ifUnknown) {
    return templates.getOrDefault(revision, ifUnknown);
  }

  private static @Nullable String label(Pod pod) {
    return Owned.orEmpty(pod.getMetadata().getLabels()).get(LABEL);
  }

  private static String hash(PodTemplateSpec template) {
    return Templates.hash(Beans.canonicalText(template));
  }
}
