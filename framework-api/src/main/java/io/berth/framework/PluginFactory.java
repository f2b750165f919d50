package io.berth.framework;

import io.berth.framework.resource.RequestRule;
import org.jspecify.annotations.Nullable;

/** Makes a plugin for one profile. */
@FunctionalInterface
public interface PluginFactory {
  /**
   * Called once for each profile, at start, on the thread that builds the scheduler.
   *
   * @param handle what the plugin may use; to be kept
   */
  Plugin create(Handle handle);

  /** Returns the rule that a scheduler with this plugin uses unless a rule is set explicitly, or {@code null} for no preference. */
  default @Nullable RequestRule preferredRequestRule() {
    return null;
  }

  /** Returns whether {@link Profile.Builder#disable disabling} the named plugin also disables the plugin of this factory. */
  default boolean isDisabledWith(String plugin) {
    return false;
  }
}
