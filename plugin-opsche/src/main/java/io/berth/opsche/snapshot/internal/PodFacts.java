package io.berth.opsche.snapshot.internal;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.Pods;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a pod's own fields that each snapshot needs. Walking the Kubernetes objects again would double a snapshot's time.
 *
 * @param pins the reasons, liftable ones included, that keep the pod on its node
 * @param protectedUntil the end of the period that Karpenter's annotation gives
 * @param ordinal the ordinal of a StatefulSet's pod, or {@link OrderedSets#NONE}
 */
record PodFacts(PodInfo pod, @Nullable OwnerReference controller, List<Pin> pins, Instant protectedUntil, int ordinal, boolean session) {
  /** The facts of the latest version of each pod. Owned by the scheduler's thread. */
  static final class Cache {
    private final Map<String, PodFacts> byUid = new HashMap<>();

    PodFacts of(PodInfo pod) {
      PodFacts known = byUid.get(pod.uid());
      if (known == null || !known.pod.equals(pod)) {
        OwnerReference controller = OwnerReferences.controllerOf(pod.pod());
        int ordinal = controller != null && "StatefulSet".equals(controller.getKind()) ? OrderedSets.ordinal(pod) : OrderedSets.NONE;
        known = new PodFacts(pod, controller, pod.nodeName().isEmpty() ? List.of() : Pods.pins(pod),
            NodeRemoval.undisruptedUntil(pod.pod()), ordinal,
            Pods.isSession(pod));
        byUid.put(pod.uid(), known);
      }
      return known;
    }

    /** Forgets all other pods. */
    void retain(Set<String> uids) {
      byUid.keySet().retainAll(uids);
    }
  }
}
