package io.berth.whatif.internal.engine;

import io.berth.framework.Handle;
import io.berth.framework.Profile;
import java.util.Set;
import java.util.function.Consumer;

/** Gives a feature access to the scheduler's services, which only a plugin's handle leads to. */
final class PluginHooks {
  private PluginHooks() {}

  /** Returns a profile in which each of these plugins, if it is enabled, first passes its handle to the hook. */
  static Profile beforeCreation(Profile profile, Set<String> plugins, Consumer<Handle> hook) {
    Profile.Builder builder = profile.toBuilder();
    profile.plugins().stream().filter(plugin -> plugins.contains(plugin.name()))
        .forEach(plugin -> builder.replace(plugin.name(), handle -> {
          hook.accept(handle);
          return plugin.factory().create(handle);
        }));
    return builder.build();
  }
}
