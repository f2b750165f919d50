package io.berth.scheduler.internal.explain;

import io.berth.framework.CycleState;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.Explanation;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.cycle.DryRun;
import io.berth.scheduler.internal.cycle.SnapshotFeed;
import io.berth.scheduler.internal.runtime.PluginByPlugin;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.PlacedPodExplanation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes an {@link Explanation}. A placed pod is taken off its node meanwhile, indexes included, and put back exactly. */
public final class Explainer {
  private final SchedulerCache cache;
  private final SnapshotFeed snapshots;
  private final ProfileRunner profile;
  private final PluginByPlugin plugins;

  /** The verdicts of a node, which its successors share while theirs are equal. */
  private record NodeVerdicts(Map<String, Status> ofFilters, List<Explanation.Verdict> all, boolean fits) {}

  /**
   * Explains by one profile.
   *
   * @param profile a runner that measures nothing
   */
  public Explainer(SchedulerCache cache, SnapshotFeed snapshots, ProfileRunner profile, PluginByPlugin plugins) {
    this.cache = cache;
    this.snapshots = snapshots;
    this.profile = profile;
    this.plugins = plugins;
  }

  /** Explains the pod; no cycle may be under way. */
  public Explanation explain(PodInfo pod) {
    PodInfo placed = cache.pod(pod.uid());
    String nodeName = placed == null ? pod.nodeName() : placed.nodeName();
    Supplier<CycleState> states = statesFor(pod);
    return asPending(pod, (pending, snapshot) -> explain(states, pending, nodeName, snapshot));
  }

  /** Returns the causes of rejections by node name; no cycle may be under way. */
  public Map<String, List<String>> causes(PodInfo pod) {
    CycleState state = statesFor(pod).get();
    return asPending(pod, (pending, snapshot) -> {
      Map<String, PreFilterDecision> preFilter = plugins.preFilter(state, pending, snapshot);
      Map<String, List<String>> causes = new LinkedHashMap<>();
      snapshot.nodes().forEach(node -> causes.put(node.name(), plugins.causes(state, pending, node, preFilter)));
      causes.values().removeIf(List::isEmpty);
      return Collections.unmodifiableMap(causes);
    });
  }

  private Supplier<CycleState> statesFor(PodInfo pod) {
    return cache.pod(pod.uid()) == null ? CycleState::new : PlacedPodExplanation::newState;
  }

  private <T> T asPending(PodInfo pod, BiFunction<PodInfo, ClusterSnapshot, T> question) {
    PodInfo placed = cache.pod(pod.uid());
    if (placed == null) {
      return question.apply(pod, snapshots.update());
    }
    SchedulerCache.Draft draft = cache.draft();
    draft.remove(placed);
    try {
      return question.apply(pod.withNodeName(""), snapshots.update());
    } finally {
      draft.rollBack();
      snapshots.update();
    }
  }

  private Explanation explain(Supplier<CycleState> states, PodInfo pod, String nodeName, ClusterSnapshot snapshot) {
    CycleState state = states.get();
    Map<String, PreFilterDecision> preFilter = plugins.preFilter(state, pod, snapshot);
    List<NodeVerdicts> verdicts = new ArrayList<>();
    List<NodeInfo> fitting = new ArrayList<>();
    PluginByPlugin.Filters filters = plugins.filters(state, pod, preFilter);
    boolean namesNodes = preFilter.values().stream().anyMatch(PreFilterDecision.Only.class::isInstance);
    NodeVerdicts latest = null;
    for (NodeInfo node : snapshot.nodes()) {
      Map<String, Status> answers = filters.on(node);
      if (latest == null || namesNodes || !latest.ofFilters.equals(answers)) {
        List<Explanation.Verdict> ofNode = verdicts(answers, node, preFilter);
        latest = new NodeVerdicts(answers, List.copyOf(ofNode), ofNode.stream().allMatch(Explainer::noObjection));
      }
      verdicts.add(latest);
      if (latest.fits) {
        fitting.add(node);
      }
    }
    NodeScorer scorer = new NodeScorer(profile, state, pod, fitting, snapshot.nodes());
    List<Explanation.NodeExplanation> nodes = new ArrayList<>();
    for (int i = 0; i < verdicts.size(); i++) {
      String name = snapshot.nodes().get(i).name();
      NodeScorer.Scored scored = scorer.of(name);
      List<Explanation.Verdict> ofNode = verdicts.get(i).all;
      if (verdicts.get(i).fits && !scored.reasons().isEmpty()) {
        ofNode = Stream.concat(ofNode.stream(), scored.reasons().stream()).toList();
      }
      nodes.add(new Explanation.NodeExplanation(name, ofNode, scored.scores(), scored.total()));
    }
    String message = fitting.isEmpty() ? DryRun.message(profile, states.get(), pod, snapshot) : null;
    return new Explanation(pod, nodeName.isEmpty() ? null : nodeName, ofThePod(preFilter), nodes, message);
  }

  private static boolean noObjection(Explanation.Verdict verdict) {
    return verdict.status().isSuccess() || verdict.status().isSkip();
  }

  private static List<Explanation.Verdict> ofThePod(Map<String, PreFilterDecision> preFilter) {
    List<Explanation.Verdict> verdicts = new ArrayList<>();
    preFilter.forEach(
        (plugin, decision) -> {
          if (decision instanceof PreFilterDecision.Reject reject) {
            verdicts.add(new Explanation.Verdict(plugin, reject.status().withPlugin(plugin)));
          }
        });
    return verdicts;
  }

  private static List<Explanation.Verdict> verdicts(
      Map<String, Status> filters, NodeInfo node, Map<String, PreFilterDecision> preFilter) {
    List<Explanation.Verdict> verdicts = new ArrayList<>();
    preFilter.forEach(
        (plugin, decision) -> {
          if (decision instanceof PreFilterDecision.Only only && !only.names().contains(node.name())) {
            String reason = "node(s) didn't satisfy plugin(s) [" + plugin + "]";
            verdicts.add(new Explanation.Verdict(plugin, Status.unresolvable(reason).withPlugin(plugin)));
          } else if (decision instanceof PreFilterDecision.Reject reject && !filters.containsKey(plugin)) {
            verdicts.add(new Explanation.Verdict(plugin, reject.status().withPlugin(plugin)));
          }
        });
    filters.forEach((plugin, status) -> verdicts.add(new Explanation.Verdict(plugin, status)));
    return verdicts;
  }
}
