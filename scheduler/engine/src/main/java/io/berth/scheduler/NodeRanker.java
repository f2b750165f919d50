package io.berth.scheduler;

import io.berth.framework.CycleState;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.runtime.FeasibleNodes;
import io.berth.scheduler.internal.runtime.NodeResultCache;
import io.berth.scheduler.internal.runtime.NodeScores;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Filters and scores all nodes for a pending pod, without metrics or random numbers. Confined to the scheduling thread. */
final class NodeRanker {
  private final EngineParts parts;
  private final NodeResultCache cache;
  private final Map<String, ProfileRunner> quietRunners = new HashMap<>();

  NodeRanker(EngineParts parts) {
    this.parts = parts;
    this.cache = new NodeResultCache(parts.nodeChanges(), null);
  }

  NodeRanking rank(ProfileRunner runner, PodInfo pod, ClusterSnapshot snapshot) {
    ProfileRunner profile = quietRunners.computeIfAbsent(runner.name(), name -> runner.quiet(parts.quietServices()));
    var state = new CycleState();
    List<NodeInfo> nodes = fitting(profile, state, pod, snapshot);
    boolean scorable = !nodes.isEmpty() && profile.hasScorePlugins() && profile.runPreScorePlugins(state, pod, nodes).isSuccess();
    NodeScores scores = scorable ? profile.score(state, pod, nodes, false) : null;
    return new NodeRanking(nodes, scores != null && scores.status().isSuccess() ? scores.total().clone() : new long[nodes.size()]);
  }

  private List<NodeInfo> fitting(ProfileRunner profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot) {
    var preFilter = profile.runPreFilterPlugins(state, pod, snapshot);
    if (!preFilter.status().isSuccess()) {
      return List.of();
    }
    Set<String> only = preFilter.nodes();
    cache.use(snapshot);
    var filter = profile.nodeFilter(state, pod, cache);
    var fitting = new FeasibleNodes(snapshot, cache, snapshot.nodes().size());
    int count = snapshot.nodes().size();
    for (int index = 0; index < count; index++) {
      index = only == null ? filter.passCached(index, count, fitting) : index;
      if (index == count) {
        break;
      }
      NodeInfo node = snapshot.nodes().get(index);
      if ((only == null || only.contains(node.name())) && filter.test(index, node).isSuccess()) {
        fitting.found(index);
      }
    }
    return fitting;
  }
}
