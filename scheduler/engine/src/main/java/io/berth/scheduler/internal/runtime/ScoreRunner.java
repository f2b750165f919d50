package io.berth.scheduler.internal.runtime;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.NodeScoreList;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.SparseScore;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs Score, normalisation and weights, one plugin after the other over all nodes.
 *
 * <p>Source: pkg/scheduler/framework/runtime/framework.go (RunScorePlugins, normalizeScores), v1.38.0-rc.0.
 */
final class ScoreRunner {
  private static final String POINT = ExtensionPoint.SCORE.toString();
  private static final String DOING = "running Score plugins";
  private static final long[][] NO_RAW = new long[0][];

  private final ScorePlugin[] plugins;
  private final String[] names;
  private final ScoreWeights weights;
  private final Active<ScorePlugin> active;
  private final Meter meter;
  private final KeptRanking ranking = new KeptRanking();
  /** By the plugin's index, its signature in this cycle; {@code null} if its scores are not cached. */
  private final @Nullable Object[] signatures;
  private final @Nullable ScoreExtensions[] extensions;
  private final boolean[] sparse;
  private long[][] buffers;
  private long[] total = new long[0];
  private long[] freshSums = new long[0];
  private int[] freshPositions = new int[0];

  ScoreRunner(List<ScorePlugin> plugins, List<Integer> weights, Meter meter) {
    this.plugins = plugins.toArray(ScorePlugin[]::new);
    this.names = ProfilePlugins.names(plugins);
    this.weights = new ScoreWeights(this.plugins, weights);
    this.active = new Active<>(this.plugins, names);
    this.meter = meter;
    this.signatures = new Object[this.plugins.length];
    this.extensions = new ScoreExtensions[this.plugins.length];
    this.sparse = new boolean[this.plugins.length];
    for (int i = 0; i < sparse.length; i++) {
      sparse[i] = this.plugins[i] instanceof SparseScore;
    }
    this.buffers = new long[this.plugins.length][0];
  }

  boolean hasPlugins() {
    return plugins.length > 0;
  }

  String[] names() {
    return names;
  }

  boolean packs() {
    return weights.packs();
  }

  /** Scores the nodes, in their order. */
  NodeScores run(CycleState state, PodInfo pod, List<NodeInfo> nodes, boolean keepRaw) {
    long start = meter.start();
    int[] indexes = active.without(state.skipScorePlugins()).indexes();
    long[][] raw = new long[keepRaw ? indexes.length : 0][];
    long[] applied = weights.of(state, pod);
    Status status = prepare(indexes, state, pod, nodes);
    if (status.isSuccess()) {
      Arrays.fill(total, 0, nodes.size(), 0);
      status = add(indexes, state, pod, nodes, applied, total, raw);
    }
    meter.point(ExtensionPoint.SCORE, status.code(), start);
    long[][] normalized = new long[indexes.length][];
    Arrays.setAll(normalized, p -> buffers[indexes[p]]);
    return status.isSuccess() ? new NodeScores(Status.SUCCESS, total, raw, normalized, indexes, applied) : NodeScores.failed(status);
  }

  /** Returns only the totals, which may all differ from those of {@link #run} by the same amount. See {@link KeptRanking}. */
  NodeScores rank(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    long start = meter.start();
    int[] indexes = active.without(state.skipScorePlugins()).indexes();
    Status status = prepare(indexes, state, pod, nodes);
    if (status.isSuccess()) {
      status = rankPrepared(indexes, state, pod, nodes);
    }
    meter.point(ExtensionPoint.SCORE, status.code(), start);
    return status.isSuccess() ? NodeScores.ofTotals(total) : NodeScores.failed(status);
  }

  private Status rankPrepared(int[] indexes, CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    long[] applied = weights.of(state, pod);
    NodeResultCache cache = cacheOf(nodes);
    if (cache == null || !ranking.use(key(cache, indexes, applied))) {
      Arrays.fill(total, 0, nodes.size(), 0);
      return add(indexes, state, pod, nodes, applied, total, NO_RAW);
    }
    var feasible = (FeasibleNodes) nodes;
    boolean complete = ranking.copy(feasible, total) && !cache.verifiesHits();
    Status status = complete ? Status.SUCCESS : completeSums(indexes, state, pod, feasible, applied);
    // A cycle that samples the plugins' durations normalises in any case.
    boolean flat = ranking.sparseScoresAreZero() && !state.recordPluginMetrics();
    int[] others = those(indexes, index -> !isSummed(index) && !(flat && isSparse(index)));
    return status.isSuccess() ? add(others, state, pod, nodes, applied, total, NO_RAW) : status;
  }

  private KeptRanking.Key key(NodeResultCache cache, int[] indexes, long[] applied) {
    @Nullable Object[] ranked = new Object[plugins.length];
    for (int index : indexes) {
      ranked[index] = isSummed(index) || isSparse(index) ? signatures[index] : null;
    }
    return new KeptRanking.Key(cache, ranked, applied);
  }

  private boolean isSummed(int index) {
    return signatures[index] != null && extensions[index] == null;
  }

  private boolean isSparse(int index) {
    return signatures[index] != null && sparse[index];
  }

  private static int[] those(int[] indexes, IntPredicate test) {
    int[] chosen = new int[indexes.length];
    int count = 0;
    for (int index : indexes) {
      if (test.test(index)) {
        chosen[count++] = index;
      }
    }
    return Arrays.copyOf(chosen, count);
  }

  /** Computes the totals that the ranking does not know, and keeps them. With a cache that verifies its hits, it computes all. */
  private Status completeSums(int[] indexes, CycleState state, PodInfo pod, FeasibleNodes nodes, long[] applied) {
    NodeResultCache cache = requireNonNull(nodes.cache());
    boolean all = cache.verifiesHits();
    int count = 0;
    for (int position = 0; position < nodes.size(); position++) {
      if (total[position] == KeptRanking.UNKNOWN || all) {
        freshPositions[count++] = position;
      }
    }
    FeasibleNodes fresh = nodes.at(freshPositions, count);
    Status status = computeSums(indexes, state, pod, fresh, applied);
    for (int i = 0; i < count && status.isSuccess(); i++) {
      long known = total[freshPositions[i]];
      if (known != KeptRanking.UNKNOWN && known != freshSums[i]) {
        String summed = Arrays.stream(those(indexes, this::isSummed)).mapToObj(index -> names[index]).collect(Collectors.joining(" or "));
        cache.reportStale(summed, "score", pod, fresh.get(i), known, freshSums[i]);
      }
      ranking.put(fresh.snapshotIndex(i), freshSums[i]);
      total[freshPositions[i]] = freshSums[i];
    }
    return status;
  }

  private Status computeSums(int[] indexes, CycleState state, PodInfo pod, FeasibleNodes nodes, long[] applied) {
    for (int index : those(indexes, this::isSparse)) {
      Status status = scoreAll(index, state, pod, nodes, buffers[index]);
      if (!status.isSuccess()) {
        return status;
      }
      ranking.noteSparse(buffers[index], nodes.size());
    }
    Arrays.fill(freshSums, 0, nodes.size(), 0);
    return add(those(indexes, this::isSummed), state, pod, nodes, applied, freshSums, NO_RAW);
  }

  /** Makes room for the nodes, and asks the plugins for their signatures and extensions. */
  private Status prepare(int[] indexes, CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    if (total.length < nodes.size()) {
      total = new long[nodes.size()];
      freshSums = new long[nodes.size()];
      freshPositions = new int[nodes.size()];
      buffers = new long[plugins.length][nodes.size()];
    }
    boolean cached = cacheOf(nodes) != null;
    for (int index : indexes) {
      try {
        signatures[index] = cached ? plugins[index].scoreSignature(state, pod) : null;
      } catch (Exception e) {
        return scoreFailure(index, e);
      }
      try {
        extensions[index] = plugins[index].scoreExtensions();
      } catch (Exception e) {
        return normalizeFailure(index, PluginFailure.of(names[index], e));
      }
    }
    return Status.SUCCESS;
  }

  private static @Nullable NodeResultCache cacheOf(List<NodeInfo> nodes) {
    return nodes instanceof FeasibleNodes feasible ? feasible.cache() : null;
  }

  /**
   * Scores, normalises and weighs with the plugins of these indexes, and adds the results to the sums.
   *
   * @param raw receives each plugin's raw scores, unless it is empty
   */
  private Status add(int[] indexes, CycleState state, PodInfo pod, List<NodeInfo> nodes, long[] applied, long[] sums, long[][] raw) {
    for (int p = 0; p < indexes.length; p++) {
      Status status = scoreAll(indexes[p], state, pod, nodes, buffers[indexes[p]]);
      if (!status.isSuccess()) {
        return status;
      }
      if (raw.length > 0) {
        raw[p] = Arrays.copyOf(buffers[indexes[p]], nodes.size());
      }
    }
    for (int index : indexes) {
      Status status = normalize(index, state, pod, nodes, buffers[index]);
      if (!status.isSuccess()) {
        return status;
      }
    }
    return addUp(indexes, applied, nodes.size(), sums);
  }

  private Status scoreAll(int index, CycleState state, PodInfo pod, List<NodeInfo> nodes, long[] scores) {
    try {
      if (!(nodes instanceof FeasibleNodes feasible && scoreCached(index, state, pod, feasible, scores))) {
        meter.evaluations(names[index], ExtensionPoint.SCORE, nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
          scores[i] = score(index, state, pod, nodes.get(i), i);
        }
      }
      return Status.SUCCESS;
    } catch (Exception e) {
      return scoreFailure(index, e);
    }
  }

  private Status scoreFailure(int index, Exception e) {
    return PluginFailure.wrap(DOING + ": plugin \"" + names[index] + "\" failed with", PluginFailure.of(names[index], e));
  }

  /** Calls the plugin only for nodes without a cached score. Returns false, having done nothing, if its scores cannot be cached. */
  private boolean scoreCached(int index, CycleState state, PodInfo pod, FeasibleNodes nodes, long[] scores) {
    NodeResultCache cache = nodes.cache();
    Object signature = signatures[index];
    if (cache == null || signature == null) {
      return false;
    }
    NodeResultCache.Table cached = cache.table(plugins[index], signature);
    int calls = 0;
    for (int i = 0; i < nodes.size(); i++) {
      if (!cached.contains(nodes.snapshotIndex(i))) {
        scores[i] = score(index, state, pod, nodes.get(i), calls++);
        cached.put(nodes.snapshotIndex(i), scores[i]);
      } else if (cache.verifiesHits()) {
        scores[i] = cached.score(nodes.snapshotIndex(i));
        long fresh = plugins[index].score(state, pod, nodes.get(i));
        if (fresh != scores[i]) {
          cache.reportStale(names[index], "score", pod, nodes.get(i), scores[i], fresh);
        }
      } else {
        i = cached.copyScores(nodes, i, scores) - 1;
      }
    }
    meter.evaluations(names[index], ExtensionPoint.SCORE, calls);
    return true;
  }

  private long score(int index, CycleState state, PodInfo pod, NodeInfo node, int earlierCalls) {
    if (earlierCalls >= Meter.MEASURED_NODES || !state.recordPluginMetrics()) {
      return plugins[index].score(state, pod, node);
    }
    long start = meter.start();
    long score = plugins[index].score(state, pod, node);
    meter.plugin(names[index], POINT, Code.SUCCESS, start);
    return score;
  }

  private Status normalize(int index, CycleState state, PodInfo pod, List<NodeInfo> nodes, long[] scores) {
    ScoreExtensions normalizer = extensions[index];
    if (normalizer == null) {
      return Status.SUCCESS;
    }
    long start = state.recordPluginMetrics() ? meter.start() : 0;
    Status status;
    try {
      status = PluginFailure.answer(normalizer.normalizeScore(state, pod, new NodeScoreList(nodes, scores)));
    } catch (Exception e) {
      status = PluginFailure.of(names[index], e);
    }
    if (state.recordPluginMetrics()) {
      meter.plugin(names[index], "ScoreExtensionNormalize", status.code(), start);
    }
    return status.isSuccess() ? status : normalizeFailure(index, status);
  }

  private Status normalizeFailure(int index, Status status) {
    return PluginFailure.wrap("running Normalize on Score plugins: plugin \"" + names[index] + "\" failed with", status);
  }

  private Status addUp(int[] indexes, long[] applied, int nodes, long[] sums) {
    for (int p = 0; p < indexes.length; p++) {
      long weight = applied[indexes[p]];
      long[] row = buffers[indexes[p]];
      for (int i = 0; i < nodes; i++) {
        long score = row[i];
        if (score > ScorePlugin.MAX_NODE_SCORE || score < ScorePlugin.MIN_NODE_SCORE) {
          return outOfRange(names[indexes[p]], score);
        }
        sums[i] += score * weight;
      }
    }
    return Status.SUCCESS;
  }

  private static Status outOfRange(String plugin, long score) {
    return Status.error(
        "applying score defaultWeights on Score plugins: plugin \"" + plugin + "\" returns an invalid score " + score
            + ", it should in the range of [" + ScorePlugin.MIN_NODE_SCORE + ", " + ScorePlugin.MAX_NODE_SCORE
            + "] after normalizing");
  }
}
