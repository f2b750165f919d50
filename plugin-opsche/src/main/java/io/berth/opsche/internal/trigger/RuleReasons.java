package io.berth.opsche.internal.trigger;

import static io.berth.opsche.solver.internal.VictimRuleAnswers.similarityOf;

import io.berth.framework.model.PodInfo;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.ports.RuleRefusals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The reasons with which users' rules have refused evictions in one run. A job is told only of those on the nodes that suit it. */
final class RuleReasons {
  private static final List<Object> ANY_POD = List.of();
  private static final String ANY_NODE = "";

  /** By similar pending pods, the first reason for each node. */
  private final Map<List<Object>, Map<String, String>> byPods = new HashMap<>();

  void add(RuleRefusals.Refused refused) {
    PodInfo preemptor = refused.preemptor();
    byPods.computeIfAbsent(preemptor == null ? ANY_POD : similarityOf(preemptor), _ -> new HashMap<>())
        .putIfAbsent(refused.node(), refused.reason());
  }

  boolean isEmpty() {
    return byPods.isEmpty();
  }

  void clear() {
    byPods.clear();
  }

  List<String> of(List<SnapshotPod> job, List<SnapshotNode> suitable) {
    if (suitable.isEmpty()) {
      return List.of();
    }
    return Stream.concat(job.stream().map(member -> similarityOf(member.info())).distinct(), Stream.of(ANY_POD))
        .flatMap(pods -> Stream.ofNullable(byPods.get(pods)))
        .flatMap(byNode -> Stream.concat(Stream.of(ANY_NODE), suitable.stream().map(SnapshotNode::name))
            .flatMap(node -> Stream.ofNullable(byNode.get(node))))
        .distinct().limit(RuleRefusals.MOST_REASONS).toList();
  }
}
