package io.berth.app.simulate;

import io.berth.app.timeline.internal.Changes;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Keeps disruption budgets current while plans evict pods: a covered pod is ready once it is on a node, and a budget is counted anew when
 * it or one of its pods changes. Unlike the disruption controller, it needs no workload objects.
 */
final class LiveBudgets {
  private final InMemoryCluster cluster;
  private final Executor executor;
  private final Set<String> due = new HashSet<>();

  LiveBudgets(InMemoryCluster cluster, Executor executor) {
    this.cluster = cluster;
    this.executor = executor;
  }

  void start() {
    cluster.watch(ResourceKind.PODS, new Changes<Pod>(pod -> {}, this::podUpdated, this::podChanged));
    cluster.watch(ResourceKind.POD_DISRUPTION_BUDGETS, new Changes<PodDisruptionBudget>(this::added, this::updated, budget -> {}));
  }

  private void added(PodDisruptionBudget budget) {
    if (budget.getStatus() == null || budget.getStatus().getDisruptionsAllowed() == null) {
      recountSoon(budget);
    }
  }

  private void updated(PodDisruptionBudget before, PodDisruptionBudget after) {
    if (!Objects.equals(before.getSpec(), after.getSpec())) {
      recountSoon(after);
    }
  }

  private void podUpdated(Pod before, Pod after) {
    if (isBound(before) != isBound(after) || hasEnded(before) != hasEnded(after) || after.isMarkedForDeletion()) {
      podChanged(after);
    }
  }

  private void podChanged(Pod pod) {
    cluster.list(ResourceKind.POD_DISRUPTION_BUDGETS, pod.getMetadata().getNamespace()).stream()
        .filter(budget -> AssumedStatus.covers(budget).test(pod))
        .forEach(this::recountSoon);
  }

  private void recountSoon(PodDisruptionBudget budget) {
    if (due.add(budget.getMetadata().getUid())) {
      executor.execute(() -> recount(budget));
    }
  }

  private void recount(PodDisruptionBudget known) {
    due.remove(known.getMetadata().getUid());
    PodDisruptionBudget budget = cluster.get(known);
    if (budget == null || budget.getSpec() == null) {
      return;
    }
    List<Pod> pods =
        cluster.list(ResourceKind.PODS, budget.getMetadata().getNamespace()).stream()
            .filter(AssumedStatus.covers(budget))
            .filter(pod -> !hasEnded(pod))
            .map(pod -> isBound(pod) && AssumedStatus.readiness(pod).isEmpty() ? cluster.update(AssumedStatus.ready(pod)) : pod)
            .toList();
    cluster.update(AssumedStatus.recounted(budget, pods));
  }

  private static boolean isBound(Pod pod) {
    return !Objects.toString(pod.getSpec().getNodeName(), "").isEmpty();
  }

  private static boolean hasEnded(Pod pod) {
    return "Succeeded".equals(pod.getStatus().getPhase()) || "Failed".equals(pod.getStatus().getPhase());
  }
}
