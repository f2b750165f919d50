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

  /**
   * Makes this cycle's scores differ only by the harm that the pod does to GPUs, and not by how full the nodes are. Called after PreScore
   * for a pod without GPUs that has a custom score, which would otherwise count only among equally full nodes.
   */
  void rankOnlyByHarm(CycleState state, PodInfo pod);

  /** Returns the reason for the node's score. Called only for explanations, after the scores have been normalised with this state. */
  String explainScore(CycleState state, PodInfo pod, NodeInfo node);
}
