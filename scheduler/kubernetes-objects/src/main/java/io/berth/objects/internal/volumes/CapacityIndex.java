package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The CSIStorageCapacities by class and place. Changed on one thread, and read on any. */
public final class CapacityIndex {
  private static final Capacity FIRST = new Capacity("", "", Selector.nothing(), null, ExactQuantity.ZERO);

  private final Map<String, TopologyIndex<Capacity>> byClass = new ConcurrentHashMap<>();

  /** Replaces one version of a capacity object by another. */
  public void changed(@Nullable CSIStorageCapacity before, @Nullable CSIStorageCapacity after) {
    if (before != null) {
      set(Capacity.of(before), false);
    }
    if (after != null) {
      set(Capacity.of(after), true);
    }
  }

  private void set(Capacity capacity, boolean present) {
    var label = capacity.topology().exactLabels().entrySet().stream().min(Map.Entry.comparingByKey());
    byClass.computeIfAbsent(capacity.className(), name -> new TopologyIndex<>(Comparator.comparing(Capacity::key)))
        .set(capacity, label.stream().toList(), present);
  }

  /** Returns the first capacity by name that has room for the claim and that a node with these labels reaches. */
  public @Nullable Capacity covering(VolumeClaimInfo claim, Map<String, String> nodeLabels) {
    return covering(claim, nodeLabels, capacity -> true);
  }

  /** As {@link #covering(VolumeClaimInfo, Map)}, among the capacities that pass a further test. */
  public @Nullable Capacity covering(VolumeClaimInfo claim, Map<String, String> nodeLabels, Predicate<Capacity> test) {
    TopologyIndex<Capacity> index = byClass.get(claim.className());
    return index == null ? null : index.first(nodeLabels, FIRST, capacity -> capacity.covers(claim, nodeLabels) && test.test(capacity));
  }

  /** Returns the first capacity of the class, by name, that a node with these labels reaches. */
  public @Nullable Capacity reached(String className, Map<String, String> nodeLabels) {
    TopologyIndex<Capacity> index = byClass.get(className);
    return index == null ? null : index.first(nodeLabels, FIRST, capacity -> capacity.topology().matches(nodeLabels));
  }
}
