package io.berth.framework;

import io.berth.framework.model.PodInfo;

/**
 * The step that brings the raw scores of a {@link ScorePlugin} into the range from 0 to 100. Implement it in the plugin if a score, such as
 * a count, has meaning only beside those of the other nodes.
 *
 * <p>{@link #normalizeScore} is called on the scheduler's thread once in each cycle, after all nodes are scored and before the weight is
 * applied. It must change only the list. After any status other than success, or a score out of range, the attempt fails, and the pod is
 * tried again after its backoff.
 *
 * <pre>{@code
 * public long score(CycleState state, PodInfo pod, NodeInfo node) {
 *   return (long) node.podCount() + nominator.nominatedPodsForNode(node.name()).size();
 * }
 *
 * @Override
 * public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
 *   ScoreExtensions.defaultNormalizeScore(MAX_NODE_SCORE, true, scores); // true: the lowest count wins
 *   return Status.SUCCESS;
 * }
 * }</pre>
 *
 * <p>{@code ScoreContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface ScoreExtensions {
  /** Replaces the raw scores by scores from 0 to 100. */
  Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores);

  /**
   * Stretches scores so that the largest becomes {@code max}; with {@code reverse}, the smallest raw score gets {@code max}.
   *
   * <p>Source: pkg/scheduler/framework/plugins/helper/normalize_score.go, v1.38.0-rc.0.
   */
  static void defaultNormalizeScore(long max, boolean reverse, NodeScoreList scores) {
    long highest = 0;
    for (int i = 0; i < scores.size(); i++) {
      highest = Math.max(highest, scores.get(i));
    }
    for (int i = 0; i < scores.size(); i++) {
      long score = highest == 0 ? 0 : max * scores.get(i) / highest;
      scores.set(i, reverse ? max - score : score);
    }
  }
}
