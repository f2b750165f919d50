package io.berth.queues.scenarios;

import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.internal.PluginSupport;

/** The profile of this module's scenarios. {@code berth-testkit-scenario} depends on this module, so it cannot provide the profile here. */
public final class ScenarioPlugins implements PluginSupport {
  @Override
  public Profile defaultProfile() {
    return DefaultProfile.profile();
  }
}
