package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.NodeScoreList;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.contract.FilterContract.Asked;
import io.berth.testkit.contract.FilterContract.Forgetting;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What holds for a Score plugin: scores from 0 to 100, the same each time and in any order of the nodes. */
public abstract class ScoreContract<P extends ScorePlugin> extends PluginContract<P> {
  private static final int PODS_PER_CASE = 6;

  /** For the subclasses, which are test classes. */
  protected ScoreContract() {}

  /** The scores of one cycle by node; empty when the plugin has nothing to score for this pod. */
  protected static Map<String, Long> scores(ScorePlugin plugin, PodInfo pod, List<NodeInfo> nodes) {
    CycleState state = new CycleState();
    if (plugin instanceof PreScorePlugin preScore && !preScore.preScore(state, pod, nodes).isSuccess()) {
      return Map.of();
    }
    long[] scores = new long[nodes.size()];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = plugin.score(state, pod, nodes.get(i));
      assertThat(plugin.score(state, pod, nodes.get(i))).as("asked twice").isEqualTo(scores[i]);
    }
    ScoreExtensions extensions = plugin.scoreExtensions();
    if (extensions != null) {
      assertThat(extensions.normalizeScore(state, pod, new NodeScoreList(nodes, scores)).isSuccess()).isTrue();
    }
    Map<String, Long> byNode = new TreeMap<>();
    for (int i = 0; i < scores.length; i++) {
      byNode.put(nodes.get(i).name(), scores[i]);
    }
    return byNode;
  }

  @Test
  void scoresAreFrom0To100() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          scores(bench.plugin(), pod, bench.cache().list()).forEach((node, score) -> assertThat(score)
              .as("the score of %s for pod %s on node %s; limit it, or add scoreExtensions", bench.plugin().name(), pod.key(), node)
              .isBetween(ScorePlugin.MIN_NODE_SCORE, ScorePlugin.MAX_NODE_SCORE));
        });
  }

  @Test
  void scoresAreTheSameInAnyOrderOfTheNodes() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          List<NodeInfo> reversed = new ArrayList<>(bench.cache().list());
          Map<String, Long> scores = scores(bench.plugin(), pod, bench.cache().list());
          Collections.reverse(reversed);
          assertThat(scores(bench.plugin(), pod, reversed)).isEqualTo(scores);
        });
  }

  @Test
  void equalSignaturesHaveEqualScores() {
    onEachCase(
        bench -> {
          Map<Asked, Long> earlier = new HashMap<>();
          bench.handle().nodeChanges().addListener(new Forgetting(earlier));
          for (int i = 0; i < PODS_PER_CASE; i++) {
            PodInfo pod = randomPod(bench);
            compare(bench, pod, earlier);
            Wakeups.replaceObjects(bench, otherObjects(bench.random()));
            compare(bench, pod, earlier);
          }
          PodInfo pod = randomPod(bench);
          compare(bench, pod, earlier);
          awaitPeriodicTask(bench);
          compare(bench, pod, earlier);
        });
  }

  private static void compare(Bench<? extends ScorePlugin> bench, PodInfo pod, Map<Asked, Long> earlier) {
    ScorePlugin plugin = bench.plugin();
    List<NodeInfo> nodes = bench.cache().list();
    CycleState state = new CycleState();
    boolean scored = !(plugin instanceof PreScorePlugin preScore) || preScore.preScore(state, pod, nodes).isSuccess();
    Object signature = scored ? plugin.scoreSignature(state, pod) : null;
    if (signature == null) {
      return;
    }
    for (NodeInfo node : nodes) {
      long score = plugin.score(state, pod, node);
      assertThat(score)
          .as("the raw score of %s for the signature %s; %s",
              plugin.name(), signature, FilterContract.signatureAdvice(plugin, "scoreSignature"))
          .isEqualTo(earlier.computeIfAbsent(new Asked(signature, node, false), asked -> score));
    }
  }
}
