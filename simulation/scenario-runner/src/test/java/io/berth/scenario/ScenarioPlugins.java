package io.berth.scenario;

import io.berth.framework.Profile;
import io.berth.plugins.DefaultPlugins;
import io.berth.scenario.internal.PluginSupport;

/** The profile of this module's scenarios, without devices, volumes or preemption. */
public final class ScenarioPlugins implements PluginSupport {
  @Override
  public Profile defaultProfile() {
    return DefaultPlugins.profile();
  }
}
