package io.berth.simulator;

import io.berth.simulator.internal.ObjectKey;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pods that each disruption budget covers. Budgets are indexed by one label that they require, so a pod is matched against few. */
final class BudgetCoverage {
  /** A label in a namespace; key and value are empty for budgets that require no particular label. */
  private record Label(String namespace, String key, String value) {}

  private record Covered(Label label, Predicate<Pod> selector, Map<ObjectKey, Pod> pods) {}

  private final Map<ObjectKey, Covered> byBudget = new HashMap<>();
  private final Map<Label, Map<ObjectKey, Covered>> byLabel = new HashMap<>();

  void add(PodDisruptionBudget budget, List<Pod> podsOfNamespace) {
    ObjectKey key = ObjectKey.of(budget);
    Label label =
        Stream.ofNullable(budget.getSpec().getSelector())
            .flatMap(selector -> labels(key.namespace(), selector.getMatchLabels()))
            .min(Comparator.comparingInt(each -> byLabel.getOrDefault(each, Map.of()).size()))
            .orElse(new Label(key.namespace(), "", ""));
    var covered = new Covered(label, Budgets.covering(budget), new TreeMap<>());
    podsOfNamespace.stream().filter(covered.selector).forEach(pod -> covered.pods.put(ObjectKey.of(pod), pod));
    byBudget.put(key, covered);
    byLabel.computeIfAbsent(label, _ -> new TreeMap<>()).put(key, covered);
  }

  void remove(ObjectKey budget) {
    Covered covered = byBudget.remove(budget);
    if (covered != null) {
      byLabel.computeIfPresent(covered.label, (label, budgets) -> budgets.remove(budget) != null && budgets.isEmpty() ? null : budgets);
    }
  }

  /** Records the change of a pod and returns the budgets that it concerns. */
  Set<ObjectKey> podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    Map<ObjectKey, Covered> concerned = covering(before);
    concerned.values().forEach(covered -> covered.pods.remove(key));
    covering(after).forEach((budget, covered) -> {
      covered.pods.put(key, after);
      concerned.put(budget, covered);
    });
    return concerned.keySet();
  }

  List<Pod> podsOf(ObjectKey budget) {
    Covered covered = byBudget.get(budget);
    return covered == null ? List.of() : List.copyOf(covered.pods.values());
  }

  private Map<ObjectKey, Covered> covering(@Nullable Pod pod) {
    Map<ObjectKey, Covered> found = new TreeMap<>();
    if (pod != null) {
      String namespace = pod.getMetadata().getNamespace();
      found.putAll(byLabel.getOrDefault(new Label(namespace, "", ""), Map.of()));
      labels(namespace, pod.getMetadata().getLabels()).forEach(label -> found.putAll(byLabel.getOrDefault(label, Map.of())));
      found.values().removeIf(covered -> !covered.selector.test(pod));
    }
    return found;
  }

  private static Stream<Label> labels(String namespace, @Nullable Map<String, String> labels) {
    return labels == null ? Stream.empty() : labels.entrySet().stream().map(each -> new Label(namespace, each.getKey(), each.getValue()));
  }
}
