package io.berth.simulator;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.defaults.QosClass;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.Comparator;
import java.util.List;

/**
 * In which order a kubelet tries resizes that wait: first those that ask for no more, then by priority, pods that may preempt before
 * others, guaranteed pods before others, and what has waited longest. Pure.
 *
 * <p>Source: pkg/kubelet/allocation/allocation_manager.go (sortPendingAllocations), v1.38.0-rc.0.
 */
final class PendingResizes {
  private PendingResizes() {}

  /** A pod whose resize waits, and what it has been allocated. */
  record Waiting(Pod pod, PodRun run) {}

  static List<Waiting> inOrder(List<Waiting> waiting, EffectiveRequests requests) {
    return waiting.stream()
        .sorted(
            Comparator.comparing((Waiting w) -> asksForMore(w, requests))
                .thenComparing(w -> -priority(w.pod()))
                .thenComparing(w -> "Never".equals(w.pod().getSpec().getPreemptionPolicy()))
                .thenComparing(w -> QosClass.of(w.pod().getSpec()) != QosClass.GUARANTEED)
                .thenComparing(w -> since(w.pod()))
                .thenComparing(w -> w.pod().getMetadata().getUid()))
        .toList();
  }

  private static boolean asksForMore(Waiting waiting, EffectiveRequests requests) {
    Resources before = requests.of(waiting.run().allocated.applyTo(waiting.pod())).incoming();
    Resources after = requests.of(waiting.pod()).incoming();
    return after.get(ResourceName.CPU) > before.get(ResourceName.CPU)
        || after.get(ResourceName.MEMORY) > before.get(ResourceName.MEMORY);
  }

  private static long priority(Pod pod) {
    Integer priority = pod.getSpec().getPriority();
    return priority == null ? 0 : priority;
  }

  private static String since(Pod pod) {
    PodCondition pending = PodRules.condition(pod, KubeletStatus.RESIZE_PENDING);
    String since = pending == null ? null : pending.getLastTransitionTime();
    return since == null ? "~" : since;
  }
}
