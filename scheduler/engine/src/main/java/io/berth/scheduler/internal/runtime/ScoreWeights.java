package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.ScorePlugin;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.DefaultScore;
import io.berth.services.internal.base.PackingScore;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The weights of a profile's Score plugins for one pod.
 *
 * <p>They are the configured weights, unless the profile has a {@link PackingScore}. No single weight would then serve: packing has
 * to beat the 500 points of default spreading, and to lose against the 200 of a preferred affinity. So the weights are scaled into three
 * tiers. For example, a preferred affinity counts 2 x 10,000, packing 1 x 1,000, and the least allocated node 1.
 *
 * <p>A custom plugin joins the tier that ranks the pod's nodes: that of packing if the pod takes GPUs, and otherwise that of the default
 * scores. In a higher tier, one point of a gradual score, such as a node's load, would overrule them. For a pod without GPUs, packing
 * then only keeps it from harming GPUs. It would otherwise choose the fullest node, and leave no tie for the lowest tier.
 */
final class ScoreWeights {
  private static final long PACKING = 1_000;
  /** The excess is worth more than all default scores, so a custom plugin's 100 points beat the 100 of packing and do not tie with them. */
  private static final long BESIDE_PACKING = 1_010;
  private static final long PREFERENCE = 10_000;

  private final ScorePlugin[] plugins;
  private final long[] configured;
  private final @Nullable PackingScore packing;
  private final List<String> custom;

  ScoreWeights(ScorePlugin[] plugins, List<Integer> weights) {
    this.plugins = plugins;
    this.configured = weights.stream().mapToLong(Integer::longValue).toArray();
    this.packing = Arrays.stream(plugins).filter(PackingScore.class::isInstance).map(PackingScore.class::cast).findFirst().orElse(null);
    this.custom = Arrays.stream(plugins).filter(BuiltInPlugin::isCustom).map(ScorePlugin::name).toList();
  }

  boolean packs() {
    return packing != null;
  }

  /** Returns the weights by the plugin's index, and must be called before the scores are normalised. The caller must not change them. */
  long[] of(CycleState state, PodInfo pod) {
    if (packing == null) {
      return configured;
    }
    boolean hasCustomScore = !state.skipScorePlugins().containsAll(custom);
    boolean besidePacking = hasCustomScore && packing.takesGpus(state, pod);
    if (hasCustomScore && !besidePacking) {
      packing.rankOnlyByHarm(state, pod);
    }
    long[] tiered = new long[plugins.length];
    Arrays.setAll(tiered, i -> configured[i] * tier(plugins[i], pod, besidePacking));
    return tiered;
  }

  private static long tier(ScorePlugin plugin, PodInfo pod, boolean besidePacking) {
    if (BuiltInPlugin.isCustom(plugin)) {
      return besidePacking ? BESIDE_PACKING : 1;
    }
    if (plugin instanceof PackingScore) {
      return PACKING;
    }
    return plugin instanceof DefaultScore score && score.scoresByDefault(pod) ? 1 : PREFERENCE;
  }
}
