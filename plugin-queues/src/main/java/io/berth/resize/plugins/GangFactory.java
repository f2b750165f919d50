package io.berth.resize.plugins;

import io.berth.framework.Profile;
import io.berth.framework.internal.FeatureFactory;
import java.util.List;
import java.util.Map;

/** The factory of a plugin that reads a format of gangs. It brings the eviction of broken gangs, which would keep their GPUs for ever. */
@FunctionalInterface
interface GangFactory extends FeatureFactory {
  @Override
  default List<Profile.EnabledPlugin> companions() {
    return List.of(new Profile.EnabledPlugin(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of()), 1));
  }
}
