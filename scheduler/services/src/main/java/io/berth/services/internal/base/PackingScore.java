package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.ScorePlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;

/**
 * A Score plugin that packs pods. It outranks each {@link DefaultScore} and gives way to the other built-in scores.
 * Its profile scores every feasible node, unless {@code percentageOfNodesToScore} is set.
 */
public interface PackingScore extends ScorePlugin {
  /** Returns whether the pod takes any of the GPUs that are packed. Custom scores then compete with this one. Called after PreScore. */
  boolean takesGpus(CycleState state, PodInfo pod);

  /** Returns the reason for the node's score. Called only for explanations, after the scores have been normalised with this state. */
  String explainScore(CycleState state, PodInfo pod, NodeInfo node);
}
