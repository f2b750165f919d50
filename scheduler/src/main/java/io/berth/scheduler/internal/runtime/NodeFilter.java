package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The Filter plugins of one cycle of one pod, ready to be asked about node after node. */
public final class NodeFilter {
  private final FilterRunner runner;
  private final Active.Selection<FilterPlugin> selection;
  private final CycleState state;
  private final PodInfo pod;
  private int measured;
  private @Nullable NodeResultCache cache;
  /** The results of the pure plugins. */
  private NodeResultCache.@Nullable Table cached;
  /** The rejections by any plugin, with nominated pods, for pods of this priority. Looked up when it is first needed. */
  private NodeResultCache.@Nullable Table rejections;
  private boolean rejectionsLookedUp;
  private Active.Selection<FilterPlugin> cacheable;
  private Active.Selection<FilterPlugin> uncached;
  private List<String> last = List.of();

  private record RejectionKey(int priority, Object signature) {}

  NodeFilter(FilterRunner runner, CycleState state, PodInfo pod) {
    this.runner = runner;
    this.selection = runner.select(state);
    this.cacheable = selection;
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
    if (cache == null || runner.isHeld(state, pod, node)) {
      return test(node);
    }
    Status known = cached == null ? null : cached.status(index);
    if (known != null) {
      verify(cache, known, cacheable, node);
    }
    if (cached != null && uncached.plugins().length == 0 && (known != null || !runner.hasNominatedPods(node))) {
      return known != null ? known : testAndCache(index, node);
    }
    // A pod is not tried beside itself, so the result for its nominated node is its own.
    NodeResultCache.Table rejected = runner.isNominatedTo(pod, node) ? null : rejections(cache);
    Status status = rejected == null ? null : rejected.status(index);
    if (status != null) {
      verify(cache, status, selection, node);
      return status;
    }
    status = known != null && known.isSuccess()
        ? runner.runWithNominatedPods(uncached, state, pod, node, measured-- > 0)
        : testAndCache(index, node);
    if (rejected != null && status.isRejected()) {
      rejected.put(index, status);
    }
    return status;
  }

  private NodeResultCache.@Nullable Table rejections(NodeResultCache results) {
    if (!rejectionsLookedUp) {
      rejectionsLookedUp = true;
      RejectionKey key = rejectionKey();
      rejections = key != null && results.hasTable(runner, key) ? results.table(runner, key) : null;
    }
    return rejections;
  }

  private @Nullable RejectionKey rejectionKey() {
    Object signature = runner.signature(state, pod);
    return signature == null ? null : new RejectionKey(pod.priority(), signature);
  }

  /**
   * Starts to cache rejections for pods like this one, after a search that every node has rejected. Only such pods visit all nodes again
   * and again.
   */
  public void rememberRejections(List<NodeInfo> nodes, IntFunction<@Nullable Status> statuses) {
    RejectionKey key = cache == null || rejections != null || !rejectionsLookedUp ? null : rejectionKey();
    if (cache != null && key != null) {
      NodeResultCache.Table table = cache.table(runner, key);
      for (int index = 0; index < nodes.size(); index++) {
        Status status = statuses.apply(index);
        if (status != null && !runner.isNominatedTo(pod, nodes.get(index))) {
          table.put(index, status);
        }
      }
    }
  }

  /** Runs the plugins on a copy of the state, so that the cycle continues as it would after an unchecked hit. */
  private void verify(NodeResultCache results, Status hit, Active.Selection<FilterPlugin> plugins, NodeInfo node) {
    if (results.verifiesHits()) {
      Status fresh = runner.uncounted(() -> runner.runWithNominatedPods(plugins, state.copy(), pod, node, false));
      if (!fresh.isError() && !fresh.equals(hit)) {
        results.reportStale(runner.firstToDiffer(hit, fresh), "filter", pod, node, hit, fresh);
      }
    }
  }

  private Status testAndCache(int index, NodeInfo node) {
    boolean allCached = uncached.plugins().length == 0;
    Status status = test(node);
    boolean passedCacheable = status.isSuccess() || (status.isRejected() && last.contains(status.plugin()));
    // Which nominated pods count depends on the pod's priority and UID, which are not in the signature.
    if (cached != null && (passedCacheable || (allCached && status.isRejected())) && !runner.hasNominatedPods(node)) {
      cached.put(index, passedCacheable ? Status.SUCCESS : status);
    }
    return status;
  }

  /** Lets {@link #test(int, NodeInfo)} cache the results of pure plugins, and rejections if all plugins have a signature. */
  public void cacheIn(NodeResultCache cache) {
    this.cache = cache;
    PureFilters pure = PureFilters.of(selection, state, pod);
    cached = pure.signature().isEmpty() ? null : cache.table(runner, pure.signature());
    cacheable = cache.verifiesHits() ? pure.cacheable(selection) : selection;
    uncached = pure.others();
    last = pure.last();
  }
}
