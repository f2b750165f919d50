package io.berth.framework.internal;

import io.berth.framework.PluginFactory;

/** The factory of a built-in plugin that carries a user's eviction rules. Reclaims and plans would lose them with the plugin. */
public interface FactoryWithRules extends PluginFactory {
  /** Returns the reason for refusing a profile that would no longer have the factory. */
  static String droppedFrom(String profile, String plugin) {
    return "profile " + profile + " drops the eviction rules that were given to " + plugin + ", which reclaims and plans obey too. "
        + "To keep the rules without preemption, disable the plugin only at PostFilter";
  }
}
