package io.berth.config.internal;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.internal.Bridge;
import io.berth.manifests.Problems;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The package-private methods of the configuration that Berth's other packages need. */
public interface ConfigurationAccess {
  Bridge<ConfigurationAccess> BRIDGE = new Bridge<>();

  static ConfigurationAccess get() {
    return BRIDGE.get(SchedulerConfiguration.class);
  }

  @Nullable SchedulerConfiguration read(Path file, PluginRegistry plugins, Problems problems, Consumer<ProcessSettings> process);
}
