package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Filter plugins of one cycle of one pod, ready to be asked about node after node. */
public final class NodeFilter {
  private final FilterRunner runner;
  private final Active.Selection<FilterPlugin> selection;
  private final CycleState state;
  private final PodInfo pod;
  private int measured;
  private NodeResultCache.@Nullable Table cached;
  private Active.Selection<FilterPlugin> uncached;
  private List<String> last = List.of();

  NodeFilter(FilterRunner runner, CycleState state, PodInfo pod) {
    this.runner = runner;
    this.selection = runner.select(state);
    this.uncached = selection;
    this.state = state;
    this.pod = pod;
    this.measured = state.recordPluginMetrics() ? Meter.MEASURED_NODES : 0;
  }

  /** Whether the node can take the pod, with and without the pods that are nominated to it. */
  public Status test(NodeInfo node) {
    return runner.runWithNominatedPods(selection, state, pod, node, measured-- > 0);
  }

  /** Same as {@link #test(NodeInfo)}, but uses and fills the cache, which has observed the node at this index. */
  public Status test(int index, NodeInfo node) {
    if (cached == null || runner.isHeld(state, pod, node)) {
      return test(node);
    }
    boolean allCached = uncached.plugins().length == 0;
    Status known = cached.status(index);
    if (known != null) {
      return allCached ? known : runner.runWithNominatedPods(known.isSuccess() ? uncached : selection, state, pod, node, measured-- > 0);
    }
    Status status = test(node);
    boolean passedCacheable = status.isSuccess() || (status.isRejected() && last.contains(status.plugin()));
    // Which nominated pods count depends on the pod's priority and UID, which are not in the signature.
    if ((passedCacheable || (allCached && status.isRejected())) && !runner.hasNominatedPods(node)) {
      cached.put(index, passedCacheable ? Status.SUCCESS : status);
    }
    return status;
  }

  /** Lets {@link #test(int, NodeInfo)} cache the results of pure plugins. */
  public void cacheIn(NodeResultCache cache) {
    PureFilters pure = PureFilters.of(selection, state, pod);
    cached = pure.signature().isEmpty() ? null : cache.table(runner, pure.signature());
    uncached = pure.others();
    last = pure.last();
  }
}
