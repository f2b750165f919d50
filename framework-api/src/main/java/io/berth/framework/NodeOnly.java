package io.berth.framework;

/**
 * A marker for a plugin whose Filter and Score depend on nothing but the {@link io.berth.framework.model.NodeInfo}, which includes the
 * node's pods, and have no side effects. The scheduler then reuses their results for all pods until the node changes.
 *
 * <p>It only sets the defaults of {@link FilterPlugin#filterSignature}, {@link FilterPlugin#isFilterPure} and {@link
 * ScorePlugin#scoreSignature}. A plugin that reads the pod being scheduled must implement those methods instead. Upstream has no
 * counterpart.
 */
public interface NodeOnly extends Plugin {}
