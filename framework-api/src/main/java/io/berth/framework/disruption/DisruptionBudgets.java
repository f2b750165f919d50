package io.berth.framework.disruption;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.RoomAccess;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An index of PodDisruptionBudgets: which budget covers which pod, and how many disruptions are left. Not thread-safe.
 *
 * <p>Source: pkg/scheduler/framework/preemption/util.go and pkg/registry/core/pod/storage/eviction.go, v1.38.0-rc.0.
 */
public final class DisruptionBudgets implements ResourceEventHandler<PodDisruptionBudget> {
  /** The two ways in which Kubernetes charges a budget. */
  public enum Purpose {
    /** The eviction API's: a pod's phase and readiness count, and a stale status allows nothing. */
    EVICTION,
    /** DefaultPreemption's: every covered pod counts, unless the status lists it as disrupted. */
    PREEMPTION
  }

  private final Map<String, Map<String, Budget>> byNamespace = new HashMap<>();
  /**
   * By the key of a budget and the UID of a victim, the disruptions that were left after that victim. The status lags behind, so it counts
   * only up to these numbers until it has fallen as far, or the victim is gone or spared.
   */
  private final Map<String, Map<String, Integer>> leftAfterVictims = new HashMap<>();
  private long version;

  private DisruptionBudgets() {}

  /** Returns the scheduler's live index, in which victims under way count. Call it when the plugin is created. */
  public static DisruptionBudgets of(Handle handle) {
    Informer<PodDisruptionBudget> informer = handle.informer(ResourceKind.POD_DISRUPTION_BUDGETS);
    return handle.shared(
        DisruptionBudgets.class,
        () -> {
          DisruptionBudgets budgets = new DisruptionBudgets();
          informer.addHandler(budgets);
          RoomAccess room = RoomAccess.of(handle);
          room.onVictimChange(pod -> budgets.victimChanged(pod, room.isVictim(pod)));
          return budgets;
        });
  }

  /** Returns an index of these objects. */
  public static DisruptionBudgets of(Collection<PodDisruptionBudget> objects) {
    DisruptionBudgets budgets = new DisruptionBudgets();
    objects.forEach(budgets::onAdd);
    return budgets;
  }

  @Override
  public void onAdd(PodDisruptionBudget object) {
    version++;
    Budget budget = Budget.of(object);
    byNamespace.computeIfAbsent(budget.namespace(), namespace -> new TreeMap<>()).put(budget.name(), budget);
    dropVictims(budget.key(), victim -> victim.getValue() >= budget.disruptionsAllowed());
  }

  private void victimChanged(PodInfo pod, boolean isVictim) {
    if (!isVictim) {
      List.copyOf(leftAfterVictims.keySet()).forEach(budget -> dropVictims(budget, victim -> victim.getKey().equals(pod.uid())));
      return;
    }
    for (Budget budget : pod.terminating() ? List.<Budget>of() : covering(pod, Purpose.PREEMPTION)) {
      int left = open(Purpose.PREEMPTION).left(budget);
      if (left > 0 && !budget.isDisrupted(pod)) {
        version++;
        leftAfterVictims.computeIfAbsent(budget.key(), key -> new HashMap<>()).putIfAbsent(pod.uid(), left - 1);
      }
    }
  }

  private void dropVictims(String budget, Predicate<Map.Entry<String, Integer>> test) {
    Map<String, Integer> victims = leftAfterVictims.get(budget);
    if (victims != null && victims.entrySet().removeIf(test)) {
      version++;
      leftAfterVictims.remove(budget, Map.of());
    }
  }

  private Map<String, Integer> victimsOf(Budget budget) {
    return leftAfterVictims.isEmpty() ? Map.of() : leftAfterVictims.getOrDefault(budget.key(), Map.of());
  }

  @Override
  public void onUpdate(PodDisruptionBudget oldObject, PodDisruptionBudget newObject) {
    onAdd(newObject);
  }

  @Override
  public void onDelete(PodDisruptionBudget object, boolean finalStateUnknown) {
    version++;
    String namespace = Budget.namespaceOf(object);
    Map<String, Budget> budgets = byNamespace.get(namespace);
    if (budgets != null && budgets.remove(object.getMetadata().getName()) != null && budgets.isEmpty()) {
      byNamespace.remove(namespace);
    }
  }

  /** Returns a number that increases with each change. */
  public long version() {
    return version;
  }

  /** Returns all budgets, sorted by key. */
  public List<Budget> all() {
    return byNamespace.values().stream().flatMap(budgets -> budgets.values().stream()).sorted(Comparator.comparing(Budget::key)).toList();
  }

  /** Returns the budgets that cover the pod, sorted by name. They are the same for both purposes. */
  public List<Budget> covering(PodInfo pod, Purpose purpose) {
    Map<String, Budget> budgets = byNamespace.isEmpty() ? null : byNamespace.get(pod.namespace());
    if (budgets == null) {
      return new ArrayList<>();
    }
    List<Budget> covering = new ArrayList<>(0);
    for (Budget budget : budgets.values()) {
      if (budget.selects(pod.labels())) {
        covering.add(budget);
      }
    }
    return covering;
  }

  /** Starts a count of planned disruptions. It changes no budget, and is valid until a budget changes. */
  public Account open(Purpose purpose) {
    return new Account(purpose);
  }

  /** The disruptions that are left while victims are chosen. */
  public final class Account {
    private final Purpose purpose;
    private final Map<Budget, Integer> taken = new HashMap<>();

    private Account(Purpose purpose) {
      this.purpose = purpose;
    }

    /** Returns how many more disruptions the budget allows. */
    public int left(Budget budget) {
      int allowed = purpose == Purpose.EVICTION ? budget.evictionsAllowed() : budget.disruptionsAllowed();
      for (int left : victimsOf(budget).values()) {
        allowed = Math.min(allowed, left);
      }
      return allowed - taken.getOrDefault(budget, 0);
    }

    /**
     * Charges the pod's disruption to its budgets, up to the first that is exhausted.
     *
     * @return the budget that forbids the disruption, or {@code null}; the eviction API also refuses a running pod with two budgets
     */
    public @Nullable Budget take(PodInfo pod) {
      List<Budget> budgets = covering(pod, purpose);
      if (purpose == Purpose.EVICTION && budgets.size() > 1 && Budget.appliesToEvictionOf(pod.pod())) {
        return budgets.get(1);
      }
      for (Budget budget : budgets) {
        boolean charges = purpose == Purpose.EVICTION ? budget.chargesEvictionOf(pod.pod()) : !budget.isDisrupted(pod);
        if (charges && !victimsOf(budget).containsKey(pod.uid())) {
          if (left(budget) <= 0) {
            return budget;
          }
          taken.merge(budget, 1, Integer::sum);
        }
      }
      return null;
    }
  }
}
