package io.berth.app.config;

import io.berth.config.internal.ConfigurationAccess;
import io.berth.config.internal.ProcessSettings;
import io.berth.manifests.Problems;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The way into this package for the internal ones. */
final class ConfigurationInternals implements ConfigurationAccess {
  @Override
  public @Nullable SchedulerConfiguration read(Path file, PluginRegistry plugins, Problems problems, Consumer<ProcessSettings> process) {
    return SchedulerConfiguration.read(file, plugins, problems, process);
  }
}
