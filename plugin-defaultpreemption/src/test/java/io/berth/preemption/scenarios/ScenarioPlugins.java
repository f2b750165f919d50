package io.berth.preemption.scenarios;

import io.berth.framework.Profile;
import io.berth.plugins.DefaultPlugins;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.scenario.internal.PluginSupport;

/** The profile of this module's scenarios. The default profile depends on this module, so it cannot be used here. */
public final class ScenarioPlugins implements PluginSupport {
  @Override
  public Profile defaultProfile() {
    return DefaultPlugins.builder(Profile.DEFAULT_SCHEDULER_NAME)
        .enable(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT))
        .build();
  }
}
