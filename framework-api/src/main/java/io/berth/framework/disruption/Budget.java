package io.berth.framework.disruption;

import io.berth.framework.disruption.DisruptionBudgets.Purpose;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.Selector;
import io.berth.framework.selector.SelectorException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One version of a PodDisruptionBudget, with its selector parsed. Immutable, and equal by identity. */
public final class Budget {
  private static final Set<String> PHASES_WITHOUT_BUDGET = Set.of("Pending", "Succeeded", "Failed");

  private final PodDisruptionBudget object;
  private final PodDisruptionBudgetStatus status;
  private final @Nullable Selector selector;

  private Budget(PodDisruptionBudget object) {
    this.object = object;
    this.status = Objects.requireNonNullElseGet(object.getStatus(), PodDisruptionBudgetStatus::new);
    this.selector = selector(object);
  }

  /** Reads a budget, which must not be changed afterwards. A missing or invalid selector covers no pod. */
  public static Budget of(PodDisruptionBudget object) {
    return new Budget(object);
  }

  private static @Nullable Selector selector(PodDisruptionBudget object) {
    try {
      return object.getSpec() == null ? null : Selector.of(object.getSpec().getSelector());
    } catch (SelectorException invalid) {
      return null;
    }
  }

  static String namespaceOf(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
  }

  /** Returns the namespace. */
  public String namespace() {
    return namespaceOf(object);
  }

  /** Returns the name. */
  public String name() {
    return object.getMetadata().getName();
  }

  /** Returns {@code namespace/name}. */
  public String key() {
    return namespace() + "/" + name();
  }

  /** Returns {@code status.disruptionsAllowed}, or 0 without a status. */
  public int disruptionsAllowed() {
    return Objects.requireNonNullElse(status.getDisruptionsAllowed(), 0);
  }

  /** Returns how many evictions the API server would accept: none while the status describes an older generation. */
  public int evictionsAllowed() {
    long observed = Objects.requireNonNullElse(status.getObservedGeneration(), 0L);
    return observed < Objects.requireNonNullElse(object.getMetadata().getGeneration(), 0L) ? 0 : Math.max(0, disruptionsAllowed());
  }

  /** Returns whether the budget covers the pod. The answer is the same for both purposes. */
  public boolean covers(Pod pod, Purpose purpose) {
    return namespace().equals(namespaceOf(pod)) && selects(Objects.requireNonNullElse(pod.getMetadata().getLabels(), Map.of()));
  }

  boolean selects(Map<String, String> labels) {
    return selector != null && selector.matches(labels);
  }

  /** Returns whether the status already accounts for the pod's eviction. */
  boolean isDisrupted(PodInfo pod) {
    return status.getDisruptedPods() != null && status.getDisruptedPods().containsKey(pod.name());
  }

  /** Returns whether the eviction API consults budgets for the pod: not if it is pending, finished or terminating. */
  public static boolean appliesToEvictionOf(Pod pod) {
    String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
    return pod.getMetadata().getDeletionTimestamp() == null && (phase == null || !PHASES_WITHOUT_BUDGET.contains(phase));
  }

  /** Returns whether evicting a covered pod needs a disruption. An unready pod needs none if the policy or enough healthy pods allow it. */
  public boolean chargesEvictionOf(Pod pod) {
    return appliesToEvictionOf(pod) && (PodConditions.ifTrue(pod, "Ready").isPresent() || !releasesUnreadyPods());
  }

  private boolean releasesUnreadyPods() {
    int desired = Objects.requireNonNullElse(status.getDesiredHealthy(), 0);
    return (object.getSpec() != null && "AlwaysAllow".equals(object.getSpec().getUnhealthyPodEvictionPolicy()))
        || (desired > 0 && Objects.requireNonNullElse(status.getCurrentHealthy(), 0) >= desired);
  }

  @Override
  public String toString() {
    return key();
  }
}
