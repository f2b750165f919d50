package io.berth.framework.internal;

import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import java.util.List;

/**
 * The factory of a plugin for queues, gangs, backfill or plans. A profile with such a plugin no longer decides as kube-scheduler does, so
 * its scheduler has {@linkplain Profile#featureGates other default gates}. A profile remembers this factory if it is
 * {@linkplain Profile.Builder#replace replaced} by a wrapper.
 */
@FunctionalInterface
public interface FeatureFactory extends PluginFactory {
  /** Returns the plugins that a profile gets with this one, unless it enables or disables them by name. */
  default List<Profile.EnabledPlugin> companions() {
    return List.of();
  }

  /** Returns the names of plugins that run in this order among each other, in whichever order they are enabled. */
  default List<String> order() {
    return List.of();
  }
}
