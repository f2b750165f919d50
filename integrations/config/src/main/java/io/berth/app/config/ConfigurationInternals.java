package io.berth.app.config;

import io.berth.app.config.LoadedProfiles.ForProcess;
import io.berth.config.internal.ConfigurationAccess;
import io.berth.config.internal.ProcessSettings;
import java.util.List;

/** The way into this package for the internal ones. */
final class ConfigurationInternals implements ConfigurationAccess {
  @Override
  public ProcessSettings processOf(SchedulerConfiguration configuration) {
    return LoadedProfiles.processOf(configuration.profiles()).settings();
  }

  @Override
  public SchedulerConfiguration obeyingDelayedCache(SchedulerConfiguration configuration) {
    ForProcess process = LoadedProfiles.processOf(configuration.profiles());
    List<String> others = process.warnings().stream().filter(warning -> !warning.endsWith(ProcessSettings.DELAY_IGNORED)).toList();
    return configuration.withProfiles(configuration.profiles(), new ForProcess(others, process.settings()));
  }
}
