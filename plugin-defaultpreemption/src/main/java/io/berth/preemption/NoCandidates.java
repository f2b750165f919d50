package io.berth.preemption;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Says why preemption helps nowhere: for each reason on how many nodes.
 *
 * <p>Source: pkg/scheduler/framework/types.go (FitError), v1.38.0-rc.0.
 */
final class NoCandidates {
  private NoCandidates() {}

  static String message(PodInfo pod, int clusterSize, Collection<Status> tried) {
    int nodes = pod.resizeDeferred() ? 1 : clusterSize;
    Map<String, Integer> counts = new TreeMap<>();
    Map<Status, int[]> byStatus = new IdentityHashMap<>(4);
    tried.forEach(status -> byStatus.computeIfAbsent(status, first -> new int[1])[0]++);
    byStatus.forEach((status, count) -> status.reasons().forEach(reason -> counts.merge(reason, count[0], Integer::sum)));
    if (tried.size() < nodes) {
      String notTried = "Preemption is not helpful for " + (pod.resizeDeferred() ? "pod resize" : "scheduling");
      counts.merge(notTried, nodes - tried.size(), Integer::sum);
    }
    TreeSet<String> sorted = new TreeSet<>();
    counts.forEach((reason, count) -> sorted.add(count + " " + reason));
    String head = "0/" + nodes + " nodes are available:";
    return sorted.isEmpty() ? head : head + " " + String.join(", ", sorted) + ".";
  }
}
