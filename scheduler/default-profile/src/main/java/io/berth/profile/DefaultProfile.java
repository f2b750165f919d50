package io.berth.profile;

import io.berth.dynamicresources.DynamicResources;
import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.plugins.DefaultPlugins;
import io.berth.plugins.noderesources.NodeResourcesBalancedAllocation;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The default profile of kube-scheduler: {@link DefaultPlugins}, {@link VolumePlugins}, {@link DynamicResources} and
 * {@link DefaultPreemption}, in upstream's order and with upstream's weights.
 *
 * <p>Start from it unless you want to choose every plugin yourself. This profile serves the pods that name the scheduler {@code berth},
 * with one plugin more and one fewer:
 *
 * <pre>{@code
 * Profile profile = DefaultProfile.builder("berth")
 *     .enable("GpuReserve", handle -> new GpuReserve())
 *     .disable("ImageLocality")
 *     .build();
 * }</pre>
 *
 * <p>Give the resulting {@link Profile} to the builder of a {@code Scheduler} or a {@code FitCheck}. Queues and plans are not part of
 * it; enable {@code QueueCapacity} and {@code Opsche} for those.
 *
 * <p>Source: pkg/scheduler/apis/config/v1/default_plugins.go, v1.38.0-rc.0.
 */
public final class DefaultProfile {
  private static final List<String> NAMES = order();

  private DefaultProfile() {}

  private static List<String> order() {
    List<String> names = new ArrayList<>(DefaultPlugins.names());
    names.addAll(names.indexOf(NodeResourcesBalancedAllocation.NAME), List.of(DynamicResources.NAME, DefaultPreemption.NAME));
    names.addAll(names.indexOf(VolumePlugins.GUARD) + 1, VolumePlugins.names());
    return List.copyOf(names);
  }

  /** Returns the default profile for pods that ask for {@value Profile#DEFAULT_SCHEDULER_NAME}. */
  public static Profile profile() {
    return builder(Profile.DEFAULT_SCHEDULER_NAME).build();
  }

  /** Starts a profile with all default plugins, for pods that ask for this scheduler. */
  public static Builder builder(String schedulerName) {
    return new Builder(schedulerName);
  }

  /** Returns the names of the default plugins, in order. */
  public static List<String> names() {
    return NAMES;
  }

  /**
   * Returns the weight of a default plugin.
   *
   * @throws IllegalArgumentException if there is no such plugin
   */
  public static int weight(String name) {
    return switch (name) {
      case DynamicResources.NAME -> DynamicResources.WEIGHT;
      case DefaultPreemption.NAME -> 1;
      default -> VolumePlugins.names().contains(name) ? 1 : DefaultPlugins.weight(name);
    };
  }

  /**
   * Returns the factory of a default plugin.
   *
   * @param args the plugin's arguments as a YAML or JSON parser returns them; empty for the defaults
   * @throws IllegalArgumentException if there is no such plugin
   * @throws io.berth.framework.config.InvalidArgsException with all problems of the arguments
   */
  public static PluginFactory factory(String name, Map<String, ?> args) {
    return switch (name) {
      case DynamicResources.NAME -> DynamicResources.factory(DynamicResourcesArgs.from(args));
      case DefaultPreemption.NAME -> DefaultPreemption.factory(DefaultPreemptionArgs.from(args));
      default -> VolumePlugins.names().contains(name) ? VolumePlugins.factory(name, args) : DefaultPlugins.factory(name, args);
    };
  }

  /** Builds a variation of the default profile. Not thread-safe. */
  public static final class Builder {
    private final Profile.Builder profile;
    private DefaultPreemptionArgs preemptionArgs = DefaultPreemptionArgs.DEFAULT;
    private PreemptionRules preemptionRules = PreemptionRules.UPSTREAM;

    private Builder(String schedulerName) {
      profile = Profile.builder(schedulerName);
      NAMES.forEach(name -> profile.enable(name, factory(name, Map.of()), weight(name)));
    }

    /**
     * Adds rules for which pods may preempt and which may be evicted. Those of earlier calls still apply.
     *
     * @throws IllegalArgumentException if an earlier call had another order of victims, or {@link #replace} has given the plugin rules
     */
    public Builder preemption(PreemptionRules rules) {
      return preemption(preemptionArgs, rules);
    }

    /** Sets the arguments of preemption, and {@linkplain #preemption(PreemptionRules) adds rules}. */
    public Builder preemption(DefaultPreemptionArgs args, PreemptionRules rules) {
      if (preemptionRules.equals(PreemptionRules.UPSTREAM)) {
        profile.replace(DefaultPreemption.NAME, DefaultPreemption.factory(args)); // refuses to drop the rules of another factory
      }
      preemptionRules = preemptionRules.and(rules);
      preemptionArgs = args;
      profile.replace(DefaultPreemption.NAME, DefaultPreemption.factory(args, preemptionRules));
      return this;
    }

    /** Sets the arguments of device allocation. */
    public Builder devices(DynamicResourcesArgs args) {
      return replace(DynamicResources.NAME, DynamicResources.factory(args));
    }

    /** Adds a plugin with weight 1 after the others; see {@link Profile.Builder#enable(String, PluginFactory)}. */
    public Builder enable(String name, PluginFactory factory) {
      return enable(name, factory, 1);
    }

    /** Adds a plugin whose scores are multiplied by the weight. */
    public Builder enable(String name, PluginFactory factory, int weight) {
      return configure(builder -> builder.enable(name, factory, weight));
    }

    /** Replaces a plugin, keeping its position and weight; see {@link Profile.Builder#replace}. */
    public Builder replace(String name, PluginFactory factory) {
      if (name.equals(DefaultPreemption.NAME)) {
        preemptionRules = PreemptionRules.UPSTREAM;
      }
      return configure(builder -> builder.replace(name, factory));
    }

    /** Removes a plugin; see {@link Profile.Builder#disable}. */
    public Builder disable(String name) {
      return configure(builder -> builder.disable(name));
    }

    /** Applies any other change, such as the order at one extension point. */
    public Builder configure(Consumer<Profile.Builder> change) {
      change.accept(profile);
      return this;
    }

    /** Returns the profile. */
    public Profile build() {
      return profile.build();
    }
  }
}
