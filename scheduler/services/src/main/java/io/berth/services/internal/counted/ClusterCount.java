package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** A counted resource whose pools all nodes share. If every pool has enough, Filter is skipped. */
final class ClusterCount extends SharedCount {
  private final ToLongFunction<String> capacity;
  private final boolean hasNamedPools;

  ClusterCount(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<String> capacity,
      boolean hasNamedPools) {
    super(handle, name, needs, (node, amounts) -> amounts);
    this.capacity = capacity;
    this.hasNamedPools = hasNamedPools;
  }

  @Override
  void check(Holder holder) {
    if (holder.amounts().keySet().stream().anyMatch(pool -> pool.equals(ONLY_POOL) == hasNamedPools)) {
      throw new IllegalArgumentException(
          hasNamedPools ? "a holder of a resource in pools must name its pools" : "a holder of a resource without pools must name none");
    }
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    Map<String, Long> requested = needs.requested(pod);
    if (requested.isEmpty() || isIgnored()) {
      return PreFilterDecision.skip();
    }
    Map<String, List<Shortage.Hold>> holds = holdsAgainst(pod);
    Map<String, Shortage> shortages = new TreeMap<>();
    for (Map.Entry<String, Long> entry : requested.entrySet()) {
      String pool = entry.getKey();
      long need = entry.getValue();
      long total = capacity.applyAsLong(pool);
      if (need > total) {
        return PreFilterDecision.reject(
            Status.unresolvable(insufficient(pool) + ": the pod needs " + need + ", and the capacity is " + total));
      }
      shortages.compute(pool, (same, none) -> shortage(pod, pool, need, total, holds.getOrDefault(pool, List.of())));
    }
    if (shortages.isEmpty()) {
      return PreFilterDecision.skip();
    }
    state.write(dryRunKey, new DryRun(shortages, Map.of(), Map.of()));
    return PreFilterDecision.allNodes();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    DryRun dryRun = state.read(dryRunKey);
    String[] reasons = dryRun.shortages().values().stream().filter(shortage -> shortage.remainsWithout(dryRun.removed()))
        .map(shortage -> insufficient(shortage.pool())).toArray(String[]::new);
    return reasons.length == 0 ? Status.SUCCESS : Status.unschedulable(reasons);
  }
}
