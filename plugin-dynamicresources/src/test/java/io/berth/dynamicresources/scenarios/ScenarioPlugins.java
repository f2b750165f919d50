package io.berth.dynamicresources.scenarios;

import io.berth.dynamicresources.DynamicResources;
import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.framework.Profile;
import io.berth.plugins.DefaultPlugins;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.scenario.internal.PluginSupport;

/** The profile of this module's scenarios. The default profile depends on this module, so it cannot be used here. */
public final class ScenarioPlugins implements PluginSupport {
  @Override
  public Profile defaultProfile() {
    return builder(Profile.DEFAULT_SCHEDULER_NAME).build();
  }

  static Profile.Builder builder(String schedulerName) {
    return DefaultPlugins.builder(schedulerName)
        .enable(DynamicResources.NAME, DynamicResources.factory(DynamicResourcesArgs.DEFAULT), DynamicResources.WEIGHT)
        .enable(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT));
  }
}
