package io.berth.services.internal.base;

import io.berth.framework.PreScorePlugin;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;

/**
 * A Score plugin that depends only on a pod's tolerations and preferred node affinity, and on the Node object. It needs no state from
 * PreFilter. Beside a {@link PackingScore}, it also ranks the placements of a pod group.
 */
public interface NodePreference extends PreScorePlugin, ScorePlugin, ScoreExtensions {}
