package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.BitSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The Filter plugins of one cycle of one pod, ready to be asked about node after node.
 *
 * <p>A cached result replaces only calls of plugins that have a signature. Every other plugin is called exactly as without a cache: in
 * its turn, on each node that the plugins before it accept.
 */
public final class NodeFilter {
  private final FilterRunner runner;
  private final Active.Selection<FilterPlugin> selection;
  private final CycleState state;
  private final PodInfo pod;
  private final NodeResultCache cache;
  private final CycleSignatures signatures;
  private final NodePrefetch prefetch;
  private final int count;
  private final boolean anyHeld;
  private final boolean jobHolds;
  private final int nominatedNode;
  /**
   * The results on nodes without nominated pods. The score is a position before which all pure plugins accept the node. The status is
   * the rejection by a pure plugin at that position, if one is known.
   */
  private final NodeResultCache.@Nullable Table pure;
  /** Other rejections that no plugin without a signature had a part in, for pods of this priority. Looked up on first use. */
  private NodeResultCache.@Nullable Table rejections;
  private @Nullable RejectionKey rejectionKey;
  private boolean rejectionsLookedUp;
  /** The nodes whose rejections belong into that table while it does not exist. */
  private final BitSet toRemember = new BitSet(0);
  private int measured;

  private record RejectionKey(int priority, Object signature) {}

  /** Prepares the plugins. All runners of one profile pass the same owner, so that trials and cycles share the pure results. */
  NodeFilter(FilterRunner runner, Object owner, CycleState state, PodInfo pod, NodeResultCache cache) {
    this.runner = runner;
    this.selection = runner.select(state);
    this.state = state;
    this.pod = pod;
    this.cache = cache;
    this.signatures = new CycleSignatures(selection, state, pod);
    this.prefetch = new NodePrefetch(cache.nodes());
    this.count = selection.plugins().length;
    this.anyHeld = runner.isAnyRoomHeld(pod);
    this.jobHolds = runner.hasJobHoldsAgainst(pod);
    this.nominatedNode = cache.indexOf(runner.nominatedNode(pod));
    Object key = signatures.ofPure();
    this.pure = key == null ? null : cache.table(owner, key);
    this.measured = state.recordPluginMetrics() ? Meter.MEASURED_NODES : 0;
  }

  /** Returns whether the node can take the pod, with and without the pods that are nominated to it. */
  public Status test(int index, NodeInfo node) {
    Status now = testNow(index, node);
    return anyHeld || jobHolds ? runner.besideHeldRoom(now, selection, state, pod, node) : now;
  }

  private Status testNow(int index, NodeInfo node) {
    if (anyHeld && runner.isHeld(pod, node)) {
      return runner.runWithNominatedPods(selection, state, pod, node, measured-- > 0);
    }
    boolean cached = pure != null && pure.contains(index);
    Status known = null;
    int passed = 0;
    if (pure != null && cached) {
      passed = (int) pure.score(index);
      known = passed == count ? Status.SUCCESS : pure.status(index);
      if (cache.verifiesHits()) {
        verify(known == null ? Status.SUCCESS : known, signatures.pureBefore(known == null ? passed : Math.min(count, passed + 1)), node);
      }
      if (known != null && passed <= signatures.firstImpure()) {
        return known;
      }
    }
    // Once the table of rejections is in use, it answers without reading the node or its nominations.
    Status rejection = rejections == null || index == nominatedNode || cache.verifiesHits() ? null : rejections.status(index);
    if (rejection != null) {
      return rejection;
    }
    boolean nominated = !cached && runner.hasNominatedPods(node);
    return nominated || signatures.firstImpure() < signatures.firstUnsigned()
        ? testWithRejections(index, node, nominated, passed, known)
        : run(index, node, passed, known);
  }

  /**
   * Passes over the nodes from an index on for which no plugin has to be called, and adds those that fit to the list. Stops at the end or
   * when the list is full, and returns the index of the next node. The statuses of the rejected nodes are not reported.
   */
  public int passCached(int from, int end, FeasibleNodes feasible) {
    if (pure == null || !isCacheEnough()) {
      return from;
    }
    int next = pure.addAccepted(from, end, feasible);
    for (int index = from; index < next && cache.verifiesHits(); index++) {
      test(index, cache.nodes().get(index));
    }
    return next;
  }

  /** As {@link #passCached}, for positions in a list of indexes. It also stops at a rejected node, so that no status is lost. */
  public int passAccepted(int[] indexes, int from, int end, FeasibleNodes feasible) {
    if (pure == null || !isCacheEnough()) {
      return from;
    }
    int next = pure.addWhileAccepted(indexes, from, end, feasible);
    for (int position = from; position < next && cache.verifiesHits(); position++) {
      test(indexes[position], cache.nodes().get(indexes[position]));
    }
    return next;
  }

  /** Returns whether a cached result of the pure plugins is a node's whole result. */
  private boolean isCacheEnough() {
    return !anyHeld && !jobHolds && signatures.firstImpure() == count;
  }

  /** Calls the plugins in order, except the pure ones whose results are known, and caches what the other pure ones return. */
  private Status run(int index, NodeInfo node, int passed, @Nullable Status known) {
    if (passed == 0 || signatures.impureReadNodes()) {
      prefetch.reading(index, passed == 0);
    }
    boolean measure = measured > 0;
    measured -= measure ? 1 : 0;
    for (int i = Math.min(passed, signatures.firstImpure()); i < count; i++) {
      if (i == passed && known != null) {
        return known;
      }
      Status status = i < passed && signatures.isPure(i) ? Status.SUCCESS : runner.call(selection, i, state, pod, node, measure);
      if (!status.isSuccess()) {
        if (pure != null && i >= passed && status.isRejected()) {
          pure.put(index, i, signatures.isPure(i) ? status : null);
        }
        return status;
      }
    }
    if (pure != null && known == null) {
      pure.put(index, count);
    }
    return Status.SUCCESS;
  }

  private Status testWithRejections(int index, NodeInfo node, boolean nominated, int passed, @Nullable Status known) {
    // A pod is not tried beside itself, so the result for its nominated node is its own.
    boolean cacheable = index != nominatedNode && lookUpRejections();
    Status status = cacheable && rejections != null ? rejections.status(index) : null;
    if (status != null) {
      if (cache.verifiesHits()) {
        verify(status, signatures.leading(), node);
      }
      return status;
    }
    long unsignedCalls = runner.calls(selection, signatures.firstUnsigned());
    status = nominated ? runner.runWithNominatedPods(selection, state, pod, node, measured-- > 0) : run(index, node, passed, known);
    if (cacheable && status.isRejected() && unsignedCalls == runner.calls(selection, signatures.firstUnsigned())) {
      if (rejections == null) {
        toRemember.set(index);
      } else {
        rejections.put(index, 0, status);
      }
    }
    return status;
  }

  /** Returns whether this cycle's rejections can be cached. */
  private boolean lookUpRejections() {
    if (!rejectionsLookedUp) {
      rejectionsLookedUp = true;
      Object signature = runner.leadingSignature(signatures, state, pod);
      rejectionKey = signature == null ? null : new RejectionKey(pod.priority(), signature);
      rejections = rejectionKey != null && cache.hasTable(runner, rejectionKey) ? cache.table(runner, rejectionKey) : null;
    }
    return rejectionKey != null;
  }

  /**
   * Starts to cache rejections for pods like this one, after a search that every node has rejected. Only such pods visit all nodes again
   * and again.
   */
  public void rememberRejections(IntFunction<@Nullable Status> statuses) {
    if (rejectionKey != null && !toRemember.isEmpty()) {
      NodeResultCache.Table table = cache.table(runner, rejectionKey);
      toRemember.stream().forEach(index -> table.put(index, 0, statuses.apply(index)));
    }
  }

  /** Runs the plugins on a copy of the state, so that the cycle continues as it would after an unchecked hit. */
  private void verify(Status hit, Active.Selection<FilterPlugin> plugins, NodeInfo node) {
    Status fresh = runner.uncounted(() -> runner.runWithNominatedPods(plugins, state.copy(), pod, node, false));
    if (!fresh.isError() && !fresh.equals(hit)) {
      cache.reportStale(runner.firstToDiffer(hit, fresh), "filter", pod, node, hit, fresh);
    }
  }
}
