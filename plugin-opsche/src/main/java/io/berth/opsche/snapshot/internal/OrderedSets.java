package io.berth.opsche.snapshot.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.PodConditions;
import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.ReplicaNames;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The StatefulSets of one snapshot whose controller creates a pod only while all lower ordinals are available: they have been
 * ready for {@code minReadySeconds}. A set that cannot be read counts as ordered, which is the API's default.
 */
public final class OrderedSets {
  /** The ordinal of a pod whose name has none, or that is in no ordered set. */
  public static final int NONE = ReplicaNames.NO_ORDINAL;

  private final ReplacingControllers owners;
  private final PodFacts.Cache facts;
  private final Map<String, NavigableMap<Integer, PodInfo>> members = new HashMap<>();
  /** For each set, by ordinal, when that member and all lower ones are available. It ends before the first that is missing or not ready. */
  private final Map<String, NavigableMap<Integer, Instant>> availability = new HashMap<>();

  OrderedSets(ReplacingControllers owners, PodFacts.Cache facts, Stream<PodInfo> pods) {
    this.facts = facts;
    this.owners = owners;
    pods.filter(pod -> position(pod) != NONE)
        .forEach(pod -> members.computeIfAbsent(ControllerRef.keyOf(pod), set -> new TreeMap<>()).put(ordinal(pod), pod));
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

  /** Returns from when the lower members of the pod's ordered set are available, or {@link Instant#MAX} if one is missing or not ready. */
  Instant lowerMembersAvailableAt(PodInfo pod) {
    NavigableMap<Integer, PodInfo> set = position(pod) == NONE ? null : members.get(ControllerRef.keyOf(pod));
    if (set == null) {
      return Instant.MIN;
    }
    StatefulSetSpec spec = owners.of(pod) instanceof StatefulSet owner ? owner.getSpec() : null;
    int first = spec == null ? set.firstKey() : ReplicaNames.firstOrdinalOf(spec);
    int seconds = spec == null || reportsAvailable(pod, set.size()) ? 0 : requireNonNullElse(spec.getMinReadySeconds(), 0);
    return ordinal(pod) <= first ? Instant.MIN
        : availability.computeIfAbsent(ControllerRef.keyOf(pod), _ -> availabilityOf(set, first, seconds)).getOrDefault(
            ordinal(pod) - 1,
            Instant.MAX);
  }

  /** A dump does not say when it was taken, but the controller's status shows that the time has passed. */
  private boolean reportsAvailable(PodInfo pod, int members) {
    return owners.of(pod) instanceof StatefulSet set && set.getStatus() != null
        && requireNonNullElse(set.getStatus().getAvailableReplicas(), 0) >= members;
  }

  private static NavigableMap<Integer, Instant> availabilityOf(Map<Integer, PodInfo> set, int first, int minReadySeconds) {
    NavigableMap<Integer, Instant> times = new TreeMap<>();
    Instant latest = Instant.MIN;
    for (PodInfo member = set.get(first); member != null && isReady(member); member = set.get(first + times.size())) {
      Instant available = minReadySeconds == 0 ? Instant.MIN : PodConditions.ifTrue(member.pod(), "Ready")
          .flatMap(ready -> Timestamps.parse(ready.getLastTransitionTime())).orElse(Instant.MIN).plusSeconds(minReadySeconds);
      latest = Collections.max(List.of(latest, available));
      times.put(first + times.size(), latest);
    }
    return times;
  }

  static boolean isReady(PodInfo pod) {
    return !pod.terminating() && PodConditions.ifTrue(pod.pod(), "Ready").isPresent();
  }
}
