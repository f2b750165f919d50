package io.berth.simulator;

import io.berth.simulator.internal.ObjectKey;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The keys of a table's objects by the UIDs of their owners. Guarded by the cluster's lock. */
final class OwnerIndex {
  private final Map<String, Set<ObjectKey>> byOwner = new HashMap<>();

  /** Adds the object if the sign is 1, and removes it if the sign is -1. */
  void update(HasMetadata object, int sign) {
    for (OwnerReference owner : Objects.requireNonNullElse(object.getMetadata().getOwnerReferences(), List.<OwnerReference>of())) {
      Set<ObjectKey> keys = byOwner.computeIfAbsent(owner.getUid(), uid -> new TreeSet<>());
      if (sign > 0) {
        keys.add(ObjectKey.of(object));
      } else {
        keys.remove(ObjectKey.of(object));
      }
      if (keys.isEmpty()) {
        byOwner.remove(owner.getUid());
      }
    }
  }

  Set<ObjectKey> ownedBy(String uid) {
    return byOwner.getOrDefault(uid, Set.of());
  }
}
