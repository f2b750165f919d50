package io.berth.queues.scenarios;

import io.berth.framework.PluginFactory;
import io.berth.resize.plugins.FairShare;
import java.util.HashMap;
import java.util.Map;

/** The settings of {@link FairShare} for stories that are not about its defaults. */
public final class FairShareSettings {
  private FairShareSettings() {}

  /** Returns the plugin with the settings that KAI-Scheduler has. */
  public static PluginFactory kai() {
    return kai(Map.of());
  }

  /** Returns the plugin with KAI's settings, except for these arguments. */
  public static PluginFactory kai(Map<String, ?> args) {
    return withoutMinRuntimes(merge(Map.of("reclaimPolicy", "kai", "reclaimForResizes", false), args));
  }

  /** Returns the plugin that protects no young job, unless these arguments do. */
  public static PluginFactory withoutMinRuntimes(Map<String, ?> args) {
    return FairShare.factory(merge(Map.of("defaultReclaimMinRuntime", "0s", "defaultPreemptMinRuntime", "0s"), args));
  }

  private static Map<String, ?> merge(Map<String, ?> base, Map<String, ?> changes) {
    Map<String, Object> all = new HashMap<>(base);
    all.putAll(changes);
    return all;
  }
}
