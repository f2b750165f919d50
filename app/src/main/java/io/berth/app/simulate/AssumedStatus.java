package io.berth.app.simulate;

import io.berth.app.manifest.Manifest;
import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status that manifests lack and that disruption budgets depend on: a pod on a node is running and ready, and a budget is counted from
 * the pods of the input. A status that the input has is kept.
 */
final class AssumedStatus {
  private final SimulationInput input;
  private final List<Manifest> running;

  AssumedStatus(SimulationInput input) {
    this.input = input;
    running = input.running().stream().map(manifest -> new Manifest(started((Pod) manifest.object()), manifest.origin())).toList();
  }

  List<Manifest> running() {
    return running;
  }

  List<Manifest> others() {
    return input.others().stream()
        .map(given -> given.object() instanceof PodDisruptionBudget budget ? new Manifest(counted(budget), given.origin()) : given)
        .toList();
  }

  private static Pod started(Pod pod) {
    if (pod.getStatus() != null && ("Pending".equals(pod.getStatus().getPhase()) || readiness(pod).isPresent())) {
      return pod;
    }
    return ready(pod);
  }

  static Pod ready(Pod pod) {
    return new PodBuilder(pod).editOrNewStatus().withPhase("Running")
        .addNewCondition().withType("Ready").withStatus("True").endCondition()
        .endStatus().build();
  }

  static Optional<Boolean> readiness(Pod pod) {
    return Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getConditions().stream())
        .filter(condition -> "Ready".equals(condition.getType()))
        .map(condition -> "True".equals(condition.getStatus()) && pod.getMetadata().getDeletionTimestamp() == null)
        .findFirst();
  }

  private PodDisruptionBudget counted(PodDisruptionBudget budget) {
    var status = new PodDisruptionBudgetBuilder(budget).editOrNewStatus();
    if (!status.hasObservedGeneration()) {
      status.withObservedGeneration(Objects.requireNonNullElse(budget.getMetadata().getGeneration(), 1L));
    }
    // "kubectl create pdb --dry-run" writes a status of zeros
    boolean uncounted = !status.hasDisruptionsAllowed() || Objects.equals(status.getExpectedPods(), 0);
    if (uncounted && budget.getSpec() != null) {
      Stream<Pod> pods = Stream.concat(running.stream(), input.waiting().stream()).map(manifest -> (Pod) manifest.object());
      return recounted(budget, pods.filter(covers(budget)).toList());
    }
    return status.endStatus().build();
  }

  /** Returns the budget with a status counted from the pods that it covers. */
  static PodDisruptionBudget recounted(PodDisruptionBudget budget, List<Pod> covered) {
    int expected = covered.size();
    int healthy = (int) covered.stream().filter(pod -> readiness(pod).orElse(false)).count();
    int desired = budget.getSpec().getMaxUnavailable() == null
        ? scaled(budget.getSpec().getMinAvailable(), expected)
        : Math.max(0, expected - scaled(budget.getSpec().getMaxUnavailable(), expected));
    return new PodDisruptionBudgetBuilder(budget).withNewStatus()
        .withObservedGeneration(Objects.requireNonNullElse(budget.getMetadata().getGeneration(), 1L))
        .withExpectedPods(expected).withCurrentHealthy(healthy).withDesiredHealthy(desired)
        .withDisruptionsAllowed(Math.max(0, healthy - desired))
        .endStatus().build();
  }

  static Predicate<Pod> covers(PodDisruptionBudget budget) {
    Selector selector = Selector.of(budget.getSpec() == null ? null : budget.getSpec().getSelector());
    return pod -> Objects.equals(pod.getMetadata().getNamespace(), budget.getMetadata().getNamespace())
        && selector.matches(pod.getMetadata().getLabels());
  }

  /** Percentages round up. A budget without any limit allows no disruption, as on a cluster. */
  private static int scaled(@Nullable IntOrString amount, int pods) {
    if (amount == null) {
      return pods;
    }
    return amount.getIntVal() != null ? amount.getIntVal() : (Integer.parseInt(amount.getStrVal().replace("%", "")) * pods + 99) / 100;
  }
}
