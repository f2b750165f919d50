package io.berth.whatif.internal.workload;

import io.berth.framework.resource.Resources;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.workloads.VerticalAutoscaling;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The differences between a pod and its template that matter to a scheduler, as after a resize in place or an edit of the template. What a
 * pod has beyond its template is no difference, since admission adds such things to each new pod too.
 */
public final class TemplateDrift {
  private TemplateDrift() {}

  /** Returns the first field in which the pod contradicts the template. */
  public static Optional<String> firstDifference(PodSpec template, PodSpec pod) {
    for (Container wanted : containers(template).toList()) {
      Container actual = namesake(wanted, pod);
      Optional<String> field = actual == null ? Optional.of("presence") : difference(wanted.getResources(), actual.getResources());
      if (field.isPresent()) {
        return Optional.of("the " + field.get() + " of container " + wanted.getName());
      }
    }
    if (!pod.getNodeSelector().entrySet().containsAll(template.getNodeSelector().entrySet())) {
      return Optional.of("the nodeSelector");
    } else if (!keys(pod.getTolerations()).containsAll(keys(template.getTolerations()))) {
      return Optional.of("the tolerations");
    }
    return difference(template.getResources(), pod.getResources()).map(field -> "the " + field + " of the pod");
  }

  /** Returns whether a container of the template has another image in the pod. */
  public static boolean imagesDiffer(PodSpec template, PodSpec pod) {
    return containers(template).anyMatch(wanted -> Stream.ofNullable(namesake(wanted, pod))
        .anyMatch(actual -> !Objects.equals(actual.getImage(), wanted.getImage())));
  }

  /** Returns a copy of the pod's spec in which the template has its way. */
  public static PodSpec corrected(PodSpec template, PodSpec pod) {
    PodSpec spec = new PodSpecBuilder(pod).addToNodeSelector(template.getNodeSelector()).build();
    for (Container wanted : containers(template).toList()) {
      Container actual = namesake(wanted, spec);
      if (actual == null) {
        (template.getContainers().contains(wanted) ? spec.getContainers() : spec.getInitContainers()).add(wanted);
      } else {
        actual.setResources(corrected(wanted.getResources(), actual.getResources()));
      }
    }
    spec.setResources(corrected(template.getResources(), spec.getResources()));
    spec.setTolerations(Stream.concat(spec.getTolerations().stream(), template.getTolerations().stream()).distinct().toList());
    if (template.getAffinity() != null) {
      spec.setAffinity(template.getAffinity());
    }
    return spec;
  }

  private static @Nullable ResourceRequirements corrected(@Nullable ResourceRequirements wanted, @Nullable ResourceRequirements actual) {
    if (wanted == null || actual == null) {
      return wanted == null ? actual : wanted;
    }
    return actual.edit()
        .removeFromLimits(wanted.getRequests()).addToLimits(wanted.getLimits()).addToRequests(requests(wanted)).build();
  }

  /** Warns if one of the pods contradicts the template from which the workload's new pods are made. */
  public static void warn(String workload, PodSpec template, List<Pod> pods, Problems problems) {
    for (Pod pod : pods) {
      PodSpec expected = VerticalAutoscaling.hasSized(pod) ? AutoscaledSizes.raised(template, pod.getSpec()) : template;
      Optional<String> field = firstDifference(expected, pod.getSpec());
      if (field.isPresent()) {
        String what = "its pod " + pod.getMetadata().getName() + " differs from its template in " + field.get();
        problems.guess("drift of " + workload, new Problem(null, workload, "", what, "new pods follow the template"));
        return;
      }
    }
  }

  private static Optional<String> difference(@Nullable ResourceRequirements wanted, @Nullable ResourceRequirements actual) {
    Map<String, Quantity> present = requests(actual);
    return requests(wanted).entrySet().stream()
        .filter(request -> !amount(request.getKey(), request.getValue()).equals(amount(request.getKey(), present.get(request.getKey()))))
        .map(request -> request.getKey() + " request")
        .findFirst();
  }

  static Resources amount(String name, @Nullable Quantity quantity) {
    return quantity == null ? Resources.EMPTY : Resources.of(Map.of(name, quantity));
  }

  /** A limit without a request is a request. */
  static Map<String, Quantity> requests(@Nullable ResourceRequirements resources) {
    Map<String, Quantity> requests = new TreeMap<>();
    if (resources != null) {
      requests.putAll(resources.getLimits());
      requests.putAll(resources.getRequests());
    }
    return requests;
  }

  private static List<String> keys(List<Toleration> tolerations) {
    return tolerations.stream().map(toleration -> Objects.toString(toleration.getKey(), "")).toList();
  }

  static @Nullable Container namesake(Container container, PodSpec spec) {
    return containers(spec).filter(other -> Objects.equals(other.getName(), container.getName())).findFirst().orElse(null);
  }

  static Stream<Container> containers(PodSpec spec) {
    return Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream());
  }
}
