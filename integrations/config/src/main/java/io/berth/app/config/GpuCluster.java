package io.berth.app.config;

import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile.EnabledPlugin;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.FeatureFactory;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.BackfillArgs;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.FairShareArgs;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.QueueCapacityArgs;
import io.berth.resize.plugins.StaleGangEviction;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The plugins for a cluster whose GPUs are shared by teams, under one name: {@link QueueCapacity}, {@link FairShare}, {@link KaiPodGroups},
 * {@link Backfill}, {@link StaleGangEviction} and {@link GpuPacking}. They have their default arguments, except that
 * {@code writeQueueStatus} and {@code keepServersTogether} are true.
 *
 * <pre>{@code
 * Profile profile = DefaultProfile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory()).build();
 * }</pre>
 *
 * <p>The profile has each of these plugins under its own name, so it can disable or replace one.
 */
public final class GpuCluster {
  /** The name in a profile. */
  public static final String NAME = "GpuCluster";

  private static final List<String> PLUGINS =
      List.of(QueueCapacity.NAME, FairShare.NAME, KaiPodGroups.NAME, Backfill.NAME, StaleGangEviction.NAME, GpuPacking.NAME);
  private static final Map<String, Map<String, ?>> ARGUMENTS =
      Map.of(QueueCapacity.NAME, Map.of("writeQueueStatus", true), GpuPacking.NAME, Map.of("keepServersTogether", true));

  private GpuCluster() {}

  /** Returns the factory without further arguments. */
  public static PluginFactory factory() {
    return factory(Map.of());
  }

  /** Returns the factory with these arguments. {@code writeQueueStatus} is true unless they set it. */
  public static PluginFactory factory(QueueCapacityArgs queues, FairShareArgs fairShare, BackfillArgs backfill) {
    return factory(Map.of(QueueCapacity.NAME, queues.values(), FairShare.NAME, fairShare.values(), Backfill.NAME, backfill.values()));
  }

  /**
   * Returns the factory with arguments by the name of their plugin, such as {@code Map.of("QueueCapacity", Map.of("requireQueue", true))}.
   *
   * @throws IllegalArgumentException if a name is not one of the six, or an argument is unknown or invalid
   */
  public static PluginFactory factory(Map<String, ? extends Map<String, ?>> argsByPlugin) {
    List<String> unknown = argsByPlugin.keySet().stream().filter(name -> !PLUGINS.contains(name)).sorted().toList();
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(NAME + " has no plugin " + String.join(" or ", unknown) + "; give arguments to one of " + PLUGINS);
    }
    Map<String, Map<String, ?>> args = new HashMap<>(ARGUMENTS);
    argsByPlugin.forEach((name, given) -> args.put(name, merge(ARGUMENTS, name, given)));
    PluginRegistry registry = PluginRegistry.builtIn();
    return new Factory(
        PLUGINS.stream().map(name -> new EnabledPlugin(name, registry.factory(name, args.getOrDefault(name, Map.of())), 1)).toList(), args);
  }

  /** Returns the arguments that a factory gives the six plugins. A factory of another class gives none. */
  static Map<String, Map<String, ?>> argsByPlugin(PluginFactory factory) {
    return factory instanceof Factory preset ? preset.argsByPlugin : Map.of();
  }

  /** Returns the given arguments of a plugin, and those of its defaults that they lack. */
  static Map<String, ?> merge(Map<String, Map<String, ?>> defaultsByPlugin, String plugin, Map<String, ?> given) {
    Map<String, Object> args = new LinkedHashMap<>(defaultsByPlugin.getOrDefault(plugin, Map.of()));
    args.putAll(given);
    return args;
  }

  private record Factory(List<EnabledPlugin> companions, Map<String, Map<String, ?>> argsByPlugin) implements FeatureFactory {
    @Override
    public Plugin create(Handle handle) {
      return new Preset(NAME);
    }

    @Override
    public List<String> order() {
      return List.of(QueueCapacity.NAME, FairShare.NAME, KaiPodGroups.NAME, Backfill.NAME, StaleGangEviction.NAME, GpuPacking.NAME, NAME);
    }
  }

  /** Serves no extension point. */
  private record Preset(String name) implements Plugin, BuiltInPlugin {}
}
