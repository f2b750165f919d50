package io.berth.app.config;

import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.config.InvalidArgsException;
import io.berth.framework.resource.RequestRule;
import org.jspecify.annotations.Nullable;

/** A factory whose failures have the plugin's name in their message, since the command prints no stack traces. */
record NamedFactory(String name, PluginFactory factory) implements PluginFactory {
  @Override
  public Plugin create(Handle handle) {
    try {
      return factory.create(handle);
    } catch (InvalidArgsException e) {
      throw e; // names the arguments already
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("the factory of plugin " + name + " failed: " + e, e);
    }
  }

  @Override
  public @Nullable RequestRule preferredRequestRule() {
    return factory.preferredRequestRule();
  }

  @Override
  public boolean isDisabledWith(String plugin) {
    return factory.isDisabledWith(plugin);
  }
}
