package io.berth.framework;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that ranks the nodes that have passed Filter. Each score is multiplied by its plugin's weight, and the node with the highest
 * sum gets the pod; chance decides a tie. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #score} is called on the scheduler's thread for each such node, unless there is only one. It must be quick and have no side
 * effects. If it throws, or a score is out of range, the attempt fails, and the pod is tried again after its backoff.
 *
 * <p>Use it for a preference; a requirement belongs in a {@link FilterPlugin}. After normalisation, a score must lie between 0 and
 * {@link #MAX_NODE_SCORE}. This one fills a GPU node before it begins the next:
 *
 * <pre>{@code
 * public long score(CycleState state, PodInfo pod, NodeInfo node) {
 *   long total = node.allocatable().get(GPU);
 *   return gpus(pod) == 0 || total == 0 ? 0 : MAX_NODE_SCORE * Math.min(total, node.requested(GPU) + gpus(pod)) / total;
 * }
 * }</pre>
 *
 * <p>Compute what all nodes share in a {@link PreScorePlugin}, and bring raw scores into the range with {@link ScoreExtensions}. The
 * weight is set in the {@link Profile}, and {@code ScoreContract} tests a plugin. Beside {@code GpuPacking}, the score competes with
 * packing if the pod takes GPUs, and otherwise with the default scores.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface ScorePlugin extends Plugin {
  /** The largest score after normalisation. */
  long MAX_NODE_SCORE = 100;

  /** The smallest score after normalisation. */
  long MIN_NODE_SCORE = 0;

  /** The node's raw score. Called for each node that passed, possibly for several at once; should not allocate. */
  long score(CycleState state, PodInfo pod, NodeInfo node);

  /**
   * How raw scores become scores from 0 to 100, or {@code null} when they are that already. By default the plugin itself, if it implements
   * that interface.
   */
  default @Nullable ScoreExtensions scoreExtensions() {
    return this instanceof ScoreExtensions extensions ? extensions : null;
  }

  /**
   * Returns everything but the node that {@link #score} depends on. The scheduler caches raw scores for pods with equal signatures until the
   * {@link NodeInfo} changes or {@link Handle#nodeChanges} names the node. Called after PreScore. Normalisation runs in every cycle.
   *
   * @return an immutable object with {@code equals} and {@code hashCode}; {@code null}, the default unless the plugin is {@link NodeOnly},
   *     if scores depend on other nodes or on time, or if {@code score} has side effects
   */
  default @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
    return this instanceof NodeOnly ? NodeOnly.class : null;
  }
}
