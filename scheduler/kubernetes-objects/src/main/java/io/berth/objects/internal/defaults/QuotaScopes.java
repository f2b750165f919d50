package io.berth.objects.internal.defaults;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceQuotaSpec;
import io.fabric8.kubernetes.api.model.ScopedResourceSelectorRequirement;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides whether an object is within the scopes of a ResourceQuota. Pure.
 *
 * <p>Source: pkg/quota/v1/evaluator/core/pods.go (podMatchesScopeFunc), v1.38.
 */
final class QuotaScopes {
  private QuotaScopes() {}

  static boolean match(ResourceQuotaSpec quota, HasMetadata object) {
    return Stream.concat(
        quota.getScopes().stream().map(name -> new ScopedResourceSelectorRequirement("Exists", name, List.of())),
        Stream.ofNullable(quota.getScopeSelector()).flatMap(selector -> selector.getMatchExpressions().stream()))
        .allMatch(scope -> object instanceof Pod pod && matches(scope, pod.getSpec()));
  }

  private static boolean matches(ScopedResourceSelectorRequirement scope, PodSpec spec) {
    return switch (String.valueOf(scope.getScopeName())) {
      case "Terminating" -> spec.getActiveDeadlineSeconds() != null;
      case "NotTerminating" -> spec.getActiveDeadlineSeconds() == null;
      case "BestEffort" -> QosClass.of(spec) == QosClass.BEST_EFFORT;
      case "NotBestEffort" -> QosClass.of(spec) != QosClass.BEST_EFFORT;
      case "PriorityClass" -> matchesClass(scope, Objects.requireNonNullElse(spec.getPriorityClassName(), ""));
      case "CrossNamespacePodAffinity" -> spec.getAffinity() != null && crossesNamespaces(spec.getAffinity());
      default -> false;
    };
  }

  private static boolean matchesClass(ScopedResourceSelectorRequirement scope, String name) {
    return switch (String.valueOf(scope.getOperator())) {
      case "Exists" -> !name.isEmpty();
      case "DoesNotExist" -> name.isEmpty();
      case "In" -> scope.getValues().contains(name);
      case "NotIn" -> !scope.getValues().contains(name);
      default -> false;
    };
  }

  private static boolean crossesNamespaces(Affinity affinity) {
    PodAffinity near = Objects.requireNonNullElseGet(affinity.getPodAffinity(), PodAffinity::new);
    PodAntiAffinity apart = Objects.requireNonNullElseGet(affinity.getPodAntiAffinity(), PodAntiAffinity::new);
    var required =
        Stream.of(near.getRequiredDuringSchedulingIgnoredDuringExecution(), apart.getRequiredDuringSchedulingIgnoredDuringExecution());
    var preferred =
        Stream.of(near.getPreferredDuringSchedulingIgnoredDuringExecution(), apart.getPreferredDuringSchedulingIgnoredDuringExecution());
    return Stream.concat(required.flatMap(List::stream), preferred.flatMap(List::stream).map(WeightedPodAffinityTerm::getPodAffinityTerm))
        .anyMatch(term -> !term.getNamespaces().isEmpty() || term.getNamespaceSelector() != null);
  }
}
