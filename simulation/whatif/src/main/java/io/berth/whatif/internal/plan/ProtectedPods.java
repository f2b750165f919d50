package io.berth.whatif.internal.plan;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.Pods;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The pending protected pods of the input, such as those of a DaemonSet manifest. A scheduler places them whatever a plan says, so a plan
 * must not give their room to others.
 */
final class ProtectedPods {
  private ProtectedPods() {}

  /** Binds and returns those that fit. A pod with a resource claim stays pending, since binding allocates no devices. */
  static List<PodInfo> bind(Handle handle, Goal goal) {
    List<PodInfo> pods = handle.podWaits().stream()
        .filter(wait -> !wait.isHeld())
        .map(PodWait::pod)
        .filter(pod -> Pods.isProtected(pod) && !pod.terminating() && pod.pod().getSpec().getResourceClaims().isEmpty())
        .sorted(Comparator.comparing(Pods::isNodeAgent).thenComparingInt(PodInfo::priority).reversed().thenComparing(PodInfo::key))
        .toList();
    List<String> nodes = handle.planning().currentSnapshot().nodes().stream()
        .map(NodeInfo::name)
        .sorted(Comparator.comparing((String name) -> goal.nodes().contains(name)).thenComparing(Comparator.naturalOrder()))
        .toList();
    List<PodInfo> placed = handle.planning().trial(trial -> firstFit(trial, pods, nodes));
    placed.forEach(pod -> handle.writes().bind(ObjectRef.of(ResourceKind.PODS, pod.pod()), pod.nodeName()));
    return placed;
  }

  private static List<PodInfo> firstFit(Trial trial, List<PodInfo> pods, List<String> nodes) {
    List<PodInfo> placed = new ArrayList<>();
    for (PodInfo pod : pods) {
      for (Map.Entry<String, Status> node : trial.fits(pod, nodes).entrySet()) {
        if (node.getValue().isSuccess() && trial.place(pod, node.getKey()).isSuccess()) {
          placed.add(pod.withNodeName(node.getKey()));
          break;
        }
      }
    }
    return placed;
  }
}
