package io.berth.framework.internal;

import io.berth.framework.Plugin;

/**
 * The marker of Berth's own plugins; all others are custom. Some checks are needed only for custom plugins, such as whether a moved pod keeps
 * its licence. The scheduler also waits for their releases and events where it follows kube-scheduler for its own filters.
 */
public interface BuiltInPlugin {
  /** Returns whether the plugin lacks this marker. */
  static boolean isCustom(Plugin plugin) {
    return !(plugin instanceof BuiltInPlugin);
  }

  /** Returns whether the plugin's eviction rules are a user's. */
  default boolean hasCustomRules() {
    return false;
  }
}
