package io.berth.scheduler.internal.cycle;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.NodeScoreList;
import io.berth.framework.PluginFailedException;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.NodePreference;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link NodePreference} scores of placements, for one search. A member's own scores compare only the nodes within a placement. So a
 * gang would otherwise take the fullest rack even if all its nodes have a {@code PreferNoSchedule} taint.
 *
 * <p>Upstream does take that rack, so all scores are 0 in a profile that does not pack.
 */
final class PlacementPreferences {
  private final SearchTrial trial;
  /** By a member's preferences, the score of each node of the snapshot. */
  private final Map<List<Object>, long[]> scores = new HashMap<>();

  PlacementPreferences(SearchTrial trial) {
    this.trial = trial;
  }

  /** Sorts the domains by the mean score of their nodes, for a search that tries only some. Equal domains keep their order. */
  void sortBestFirst(List<Domain> domains, List<PodInfo> members) {
    List<long[]> kinds = members.stream().map(this::scoresOf).distinct().toList();
    Map<Domain, Double> means = new HashMap<>();
    for (Domain domain : domains) {
      means.put(domain, kinds.stream().flatMapToLong(byNode -> Arrays.stream(domain.nodes).mapToLong(i -> byNode[i])).average().orElse(0));
    }
    domains.sort(Comparator.comparingDouble(domain -> -means.getOrDefault(domain, 0.0)));
  }

  /**
   * Returns the summed scores of a number of members, those with the best nodes. Placements are compared by equally many, so that a rack
   * does not lose because it also has a tainted node for one more elastic member.
   */
  long ofBest(int count, List<PodInfo> placed) {
    return placed.stream().mapToLong(pod -> scoresOf(pod)[trial.snapshot().indexOf(pod.nodeName())]).sorted().skip(placed.size() - count)
        .sum();
  }

  private long[] scoresOf(PodInfo pod) {
    return scores.computeIfAbsent(List.of(pod.tolerations(), pod.preferredNodeAffinity()), _ -> distancesFromBest(pod));
  }

  /** Scores are relative to the member's best node, so that placements with different members can be compared. */
  private long[] distancesFromBest(PodInfo pod) {
    ProfileRunner profile = trial.runnerOf(pod);
    List<NodeInfo> nodes = trial.snapshot().nodes();
    long[] sums = new long[nodes.size()];
    int plugins = profile.packs() ? profile.scorePluginNames().size() : 0;
    for (int p = 0; p < plugins; p++) {
      if (profile.scorePlugin(p) instanceof NodePreference plugin) {
        long weight = profile.plugins().weight(plugin);
        long[] ofPlugin = run(plugin, pod, nodes);
        Arrays.setAll(sums, i -> sums[i] + weight * ofPlugin[i]);
      }
    }
    long best = Arrays.stream(sums).max().orElse(0);
    return Arrays.stream(sums).map(sum -> sum - best).toArray();
  }

  private static long[] run(NodePreference plugin, PodInfo pod, List<NodeInfo> nodes) {
    var state = new CycleState();
    long[] byNode = new long[nodes.size()];
    Status status = plugin.preScore(state, pod, nodes);
    if (status.isSuccess()) {
      Arrays.setAll(byNode, i -> plugin.score(state, pod, nodes.get(i)));
      status = plugin.normalizeScore(state, pod, new NodeScoreList(nodes, byNode));
    }
    if (!status.isSuccess() && status.code() != Code.SKIP) {
      throw new PluginFailedException(status.withPlugin(plugin.name()));
    }
    return byNode;
  }
}
