package io.berth.scheduler.internal.runtime;

import io.berth.framework.ScorePlugin;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.DefaultScore;
import io.berth.services.internal.base.PackingScore;
import java.util.Arrays;
import java.util.List;

/**
 * The weights of a profile's Score plugins for one pod.
 *
 * <p>They are the configured weights, unless the profile has a {@link PackingScore}. No single weight would then serve: packing has
 * to beat the 500 points of default spreading, and to lose against the 200 of a preferred affinity. So the weights are scaled into three
 * tiers. For example, a preferred affinity counts 2 x 10,000, packing 1 x 1,000, and the least allocated node 1.
 */
final class ScoreWeights {
  private static final long PACKING = 1_000;
  private static final long PREFERENCE = 10_000;

  private final ScorePlugin[] plugins;
  private final long[] configured;
  private final boolean packs;

  ScoreWeights(ScorePlugin[] plugins, List<Integer> weights) {
    this.plugins = plugins;
    this.configured = weights.stream().mapToLong(Integer::longValue).toArray();
    this.packs = Arrays.stream(plugins).anyMatch(PackingScore.class::isInstance);
  }

  boolean packs() {
    return packs;
  }

  /** Returns the weights by the plugin's index. The caller must not change them. */
  long[] of(PodInfo pod) {
    if (!packs) {
      return configured;
    }
    long[] tiered = new long[plugins.length];
    Arrays.setAll(tiered, i -> configured[i] * tier(plugins[i], pod));
    return tiered;
  }

  private static long tier(ScorePlugin plugin, PodInfo pod) {
    if (plugin instanceof PackingScore) {
      return PACKING;
    }
    return plugin instanceof DefaultScore score && score.scoresByDefault(pod) ? 1 : PREFERENCE;
  }
}
