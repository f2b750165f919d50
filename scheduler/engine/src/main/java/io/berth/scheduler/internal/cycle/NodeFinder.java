package io.berth.scheduler.internal.cycle;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.runtime.FeasibleNodes;
import io.berth.scheduler.internal.runtime.NodeFilter;
import io.berth.scheduler.internal.runtime.NodeResultCache;
import io.berth.scheduler.internal.runtime.PreFilterOutcome;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes that can take a pod: asks PreFilter, then the node that the pod is nominated to, then Filter on node after node, starting
 * where the last cycle stopped, until enough are found.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (findNodesThatFitPod and what it calls), v1.38.0-rc.0.
 */
final class NodeFinder {
  private static final int MIN_FEASIBLE_NODES_TO_FIND = 100;
  private static final int MIN_FEASIBLE_NODES_PERCENTAGE_TO_FIND = 5;

  private final int percentageOfNodesToScore;
  private final @Nullable NodeResultCache cache;
  private int nextStartNodeIndex;

  /**
   * Finds nodes.
   *
   * @param cache the results of plugins that have a signature; {@code null} to ask the plugins about every node
   */
  NodeFinder(int percentageOfNodesToScore, @Nullable NodeResultCache cache) {
    this.percentageOfNodesToScore = percentageOfNodesToScore;
    this.cache = cache;
  }

  NodeSearch find(ProfileRunner profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot) {
    return new Search(profile, state, pod, snapshot, null).run();
  }

  /**
   * The limits of a search, such as that for a member of a pod group.
   *
   * @param nodes the places in the snapshot of the nodes to look at
   * @param first the node to try before the others, or the empty string
   * @param wanted how many nodes to find, in the given order; 0 for the usual share, starting where the last search stopped
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  record Scope(int[] nodes, String first, int wanted) {
    Scope without(Set<String> excluded, ClusterSnapshot snapshot) {
      return excluded.isEmpty() ? this
          : new Scope(Arrays.stream(nodes).filter(index -> !excluded.contains(snapshot.nodes().get(index).name())).toArray(),
              excluded.contains(first) ? "" : first, wanted);
    }
  }

  /** Searches all nodes except the excluded ones. */
  NodeSearch findOutside(Set<String> excluded, ProfileRunner profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot) {
    if (excluded.isEmpty()) {
      return find(profile, state, pod, snapshot);
    }
    var all = new Scope(IntStream.range(0, snapshot.nodes().size()).toArray(), profile.firstNodeFor(pod), 0);
    return find(profile, state, pod, snapshot, all.without(excluded, snapshot));
  }

  NodeSearch find(ProfileRunner profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot, Scope scope) {
    return new Search(profile, state, pod, snapshot, scope).run();
  }

  /** After so many nodes that fit, no more are looked for. */
  int numFeasibleNodesToFind(ProfileRunner profile, int nodes) {
    if (nodes < MIN_FEASIBLE_NODES_TO_FIND) {
      return nodes;
    }
    Integer own = profile.percentageOfNodesToScore();
    int percentage = own == null ? percentageOfNodesToScore : own;
    if (percentage == 0) {
      // A sample would miss the few partly used nodes that packing looks for.
      percentage = profile.packs() ? 100 : Math.max(MIN_FEASIBLE_NODES_PERCENTAGE_TO_FIND, 50 - nodes / 125);
    }
    return Math.max(MIN_FEASIBLE_NODES_TO_FIND, (int) ((long) nodes * percentage / 100));
  }

  private final class Search {
    private final ProfileRunner profile;
    private final CycleState state;
    private final PodInfo pod;
    private final ClusterSnapshot snapshot;
    private final @Nullable Scope scope;
    private final Diagnosis diagnosis;
    /** The number of rejected nodes that are not in the diagnosis, which only a failed search needs. */
    private int unreported;

    Search(ProfileRunner profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot, @Nullable Scope scope) {
      this.scope = scope;
      this.profile = profile;
      this.state = state;
      this.pod = pod;
      this.snapshot = snapshot;
      this.diagnosis = new Diagnosis(snapshot);
    }

    NodeSearch run() {
      PreFilterOutcome preFilter = profile.runPreFilterPlugins(state, pod, snapshot);
      diagnosis.addUnschedulable(preFilter.narrowedBy());
      if (!preFilter.status().isSuccess()) {
        if (!preFilter.status().isRejected()) {
          return new NodeSearch(preFilter.status(), List.of(), diagnosis);
        }
        diagnosis.rejectedByPreFilter(preFilter.status());
        return new NodeSearch(Status.SUCCESS, List.of(), diagnosis);
      }
      String nominated = scope == null ? profile.firstNodeFor(pod) : scope.first;
      Set<String> names = preFilter.nodes();
      boolean excluded = scope == null && !pod.nominatedNodeName().isEmpty() ? preFilter.excludesNominatedNode()
          : names != null && !names.contains(nominated);
      int index = nominated.isEmpty() || excluded ? -1 : snapshot.indexOf(nominated);
      if (index >= 0 && fits(index)) {
        return new NodeSearch(Status.SUCCESS, List.of(snapshot.nodes().get(index)), diagnosis);
      }
      return findAmong(preFilter);
    }

    /** Looks at the node that the pod is nominated to, which most likely is the only one that fits. */
    private boolean fits(int index) {
      long start = profile.startFilter();
      Status status = profile.filterNode(state, pod, snapshot.nodes().get(index));
      profile.filtered(status.isError() ? Code.ERROR : Code.SUCCESS, start);
      if (status.isRejected()) {
        diagnosis.nodes().set(index, status);
      }
      return status.isSuccess();
    }

    private NodeSearch findAmong(PreFilterOutcome preFilter) {
      Set<String> names = preFilter.nodes();
      int[] only = scope == null ? null : scope.nodes;
      if (names != null) {
        only = only == null
            ? names.stream().mapToInt(snapshot::indexOf).filter(index -> index >= 0).sorted().toArray()
            : Arrays.stream(only).filter(index -> names.contains(snapshot.nodes().get(index).name())).toArray();
        diagnosis.nodes().setAbsent(preFilter.excluded());
      }
      int count = only == null ? snapshot.nodes().size() : only.length;
      int wanted = profile.hasScorePlugins() ? numFeasibleNodesToFind(profile, count) : Math.min(1, count);
      if (scope != null && scope.wanted > 0) {
        wanted = Math.min(scope.wanted, count);
        nextStartNodeIndex = 0;
      }
      // The pods of a DaemonSet name one node each, and would each take a table for all nodes.
      NodeResultCache results = only != null && count <= 1 ? null : cache;
      FeasibleNodes feasible = new FeasibleNodes(snapshot, results, wanted);
      Status status = filter(only, count, feasible, results);
      int processed = feasible.size() + diagnosis.nodes().size() + unreported;
      nextStartNodeIndex = (nextStartNodeIndex + processed) % snapshot.nodes().size();
      return new NodeSearch(status, feasible, diagnosis);
    }

    /**
     * Looks at all nodes, or at those with the given places in the snapshot; an error ends it early, as enough nodes do. An undecided node
     * is the result only if no node fits.
     */
    private Status filter(int @Nullable [] only, int count, FeasibleNodes feasible, @Nullable NodeResultCache cache) {
      long start = profile.startFilter();
      NodeFilter filter = null;
      if (cache != null) {
        cache.use(snapshot);
        filter = profile.nodeFilter(state, pod, cache);
      }
      Status result = Status.SUCCESS;
      int at = count == 0 ? 0 : nextStartNodeIndex % count;
      // A rejected nominated node is in the diagnosis already, and must not be counted twice.
      boolean inRuns = diagnosis.nodes().size() == 0;
      for (int left = count; left > 0 && !feasible.isFull(); ) {
        int before = feasible.size();
        int end = Math.min(count, at + left);
        int passed = 0;
        if (filter != null && before > 0 && only != null) {
          passed = filter.passAccepted(only, at, end, feasible) - at;
        } else if (filter != null && before > 0 && inRuns) {
          passed = filter.passCached(at, end, feasible) - at;
        }
        int index = only == null ? at : only[at];
        int step = Math.max(1, passed);
        left -= step;
        at = at + step == count ? 0 : at + step;
        if (passed > 0) {
          unreported += passed - (feasible.size() - before);
          continue;
        }
        NodeInfo node = snapshot.nodes().get(index);
        Status status = filter == null ? profile.filterNode(state, pod, node) : filter.test(index, node);
        if (status.isSuccess()) {
          feasible.found(index);
        } else if (UndecidedNodes.isUndecided(status)) {
          diagnosis.addUndecided(status);
          unreported++;
        } else if (status.isError()) {
          result = status;
          break;
        } else {
          diagnosis.nodes().set(index, status);
        }
      }
      if (feasible.isEmpty() && result.isSuccess()) {
        result = Objects.requireNonNullElse(diagnosis.undecided(), result);
      }
      if (filter != null && only == null && feasible.isEmpty() && result.isSuccess()) {
        filter.rememberRejections(index -> diagnosis.nodes().table()[index]);
      }
      profile.filtered(result.code(), start);
      return result;
    }
  }
}
