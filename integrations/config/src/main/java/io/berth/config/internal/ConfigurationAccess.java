package io.berth.config.internal;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.internal.Bridge;

/** The package-private methods of the configuration that Berth's other packages need. */
public interface ConfigurationAccess {
  Bridge<ConfigurationAccess> BRIDGE = new Bridge<>();

  static ConfigurationAccess get() {
    return BRIDGE.get(SchedulerConfiguration.class);
  }

  /** Returns the process fields of the configuration's file, or the defaults if it has no file. */
  ProcessSettings processOf(SchedulerConfiguration configuration);

  /** Returns a copy for a caller that obeys {@code delayCacheUntilActive}, so that its builder does not warn of that field. */
  SchedulerConfiguration obeyingDelayedCache(SchedulerConfiguration configuration);
}
