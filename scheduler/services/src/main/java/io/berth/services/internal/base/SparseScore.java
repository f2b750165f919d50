package io.berth.services.internal.base;

import io.berth.framework.ScorePlugin;

/**
 * A Score plugin whose raw score is 0 on all nodes of most clusters. If all raw scores are 0, its normalisation must give all nodes the
 * same score and have no other effect, so that the choice of a node can do without it.
 */
public interface SparseScore extends ScorePlugin {}
