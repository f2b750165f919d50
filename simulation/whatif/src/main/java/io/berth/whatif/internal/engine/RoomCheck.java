package io.berth.whatif.internal.engine;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A necessary condition for a pod's placement: some node passes the filters that read only that node, once the pods that are terminating
 * or could be preempted are gone. Pods with equal {@linkplain #signature signatures} share one check.
 */
final class RoomCheck {
  private final PodInfo pod;
  private final CycleState state = new CycleState();
  private final List<FilterPlugin> filters = new ArrayList<>();
  private final List<Object> signature = new ArrayList<>();

  /** The versions of nodes that have failed the check. */
  private final Map<String, NodeInfo> rejected = new HashMap<>();

  /** Takes the filters of the pod's profile that read only one node. A filter without a signature is left out. */
  RoomCheck(PodInfo pod, List<FilterPlugin> nodeFilters, Snapshot snapshot) {
    this.pod = pod;
    signature.addAll(List.of(pod.schedulerName(), pod.priority(), pod.neverPreempts()));
    for (FilterPlugin filter : nodeFilters) {
      Object part = signatureBy(filter, snapshot);
      if (part != null) {
        filters.add(filter);
        signature.add(List.of(filter.name(), part));
      }
    }
  }

  private @Nullable Object signatureBy(FilterPlugin filter, Snapshot snapshot) {
    boolean runs = !(filter instanceof PreFilterPlugin first) || first.preFilter(state, pod, snapshot).equals(PreFilterDecision.ALL_NODES);
    return runs ? filter.filterSignature(state, pod) : null;
  }

  Object signature() {
    return signature;
  }

  /** Any member of a pod group counts as a possible victim, since its group may rank below the member's own priority. */
  @SuppressWarnings("ReferenceEquality") // a node that has not changed is the same object
  boolean passes(Snapshot snapshot, Predicate<PodInfo> isMember) {
    for (NodeInfo node : snapshot.nodes()) {
      if (rejected.get(node.name()) != node) {
        if (passes(node, isMember)) {
          return true;
        }
        rejected.put(node.name(), node);
      }
    }
    return false;
  }

  private boolean passes(NodeInfo node, Predicate<PodInfo> isMember) {
    NodeInfo emptied = node;
    for (PodInfo other : node.pods()) {
      if (other.terminating() || (!pod.neverPreempts() && (other.priority() < pod.priority() || isMember.test(other)))) {
        emptied = emptied.withoutPod(other.uid());
      }
    }
    for (FilterPlugin filter : filters) {
      if (filter.filter(state, pod, emptied).isRejected()) {
        return false;
      }
    }
    return true;
  }
}
