package io.berth.framework.internal;

import io.berth.framework.PluginFactory;

/** The factory of a built-in plugin that carries a user's eviction rules. Reclaims and plans lose those rules with the plugin. */
public interface FactoryWithRules extends PluginFactory {
  /** Returns the warning for a profile that no longer has the factory. */
  static String droppedFrom(String profile, String plugin) {
    return "profile " + profile + " drops the eviction rules that were given to " + plugin + ", so reclaims and plans ignore them too. "
        + "To keep the rules without preemption, disable the plugin only at PostFilter";
  }
}
