package io.berth.opsche.snapshot;

import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.ReplicaNames;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The StatefulSets of one snapshot whose controller creates a pod only while all lower ordinals are ready. A set that cannot be read
 * counts as ordered, which is the API's default.
 */
final class OrderedSets {
  /** The ordinal of a pod whose name has none, or that is in no ordered set. */
  static final int NONE = ReplicaNames.NO_ORDINAL;

  private final ReplacingControllers owners;
  private final PodFacts.Cache facts;
  private final Map<String, NavigableMap<Integer, Boolean>> readiness = new HashMap<>();
  private final Map<String, Integer> firstUnready = new HashMap<>();

  OrderedSets(ReplacingControllers owners, PodFacts.Cache facts, Stream<PodInfo> pods) {
    this.facts = facts;
    this.owners = owners;
    pods.filter(pod -> position(pod) != NONE)
        .forEach(pod -> readiness.computeIfAbsent(Pods.workload(pod), set -> new TreeMap<>()).put(ordinal(pod), isReady(pod)));
  }

  static int ordinal(PodInfo pod) {
    return ReplicaNames.ordinalOf(pod.name());
  }

  /** Returns the pod's ordinal in an ordered set, or {@link #NONE}. */
  int position(PodInfo pod) {
    int ordinal = facts.of(pod).ordinal();
    if (ordinal == NONE) {
      return NONE;
    }
    return owners.of(pod) instanceof StatefulSet set && set.getSpec() != null && "Parallel".equals(set.getSpec().getPodManagementPolicy())
        ? NONE
        : ordinal;
  }

  /** Returns whether a lower member of the pod's ordered set is missing or not ready. */
  boolean waitsForLowerMember(PodInfo pod) {
    NavigableMap<Integer, Boolean> members = position(pod) == NONE ? null : readiness.get(Pods.workload(pod));
    return members != null && ordinal(pod) > firstUnready.computeIfAbsent(Pods.workload(pod), workload -> {
      int ordinal = owners.of(pod) instanceof StatefulSet set ? ReplicaNames.firstOrdinalOf(set.getSpec()) : members.firstKey();
      while (members.getOrDefault(ordinal, false)) {
        ordinal++;
      }
      return ordinal;
    });
  }

  static boolean isReady(PodInfo pod) {
    return !pod.terminating() && PodConditions.ifTrue(pod.pod(), "Ready").isPresent();
  }
}
