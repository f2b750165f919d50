package io.berth.scenario;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.scenario.internal.PluginSupport;
import io.berth.scheduler.SchedulerOptions;
import io.berth.simulator.KubeletOptions;

/**
 * What a world is made of.
 *
 * @param profile the scheduler's profile
 * @param options the scheduler's options
 * @param kubelets how kubelets behave
 * @param gates the scheduler's feature gates
 * @param seed for the scheduler's chance
 */
public record WorldSettings(
    Profile profile, SchedulerOptions options, KubeletOptions kubelets, FeatureGates gates, long seed) {
  /** The default profile, everything as usual. */
  public static WorldSettings defaults() {
    Profile profile = PluginSupport.load().defaultProfile();
    return new WorldSettings(profile, SchedulerOptions.defaults(), KubeletOptions.defaults(), FeatureGates.defaults(), 1);
  }

  /** The same with another profile. */
  public WorldSettings withProfile(Profile other) {
    return new WorldSettings(other, options, kubelets, gates, seed);
  }

  /** The same with other options. */
  public WorldSettings withOptions(SchedulerOptions other) {
    return new WorldSettings(profile, other, kubelets, gates, seed);
  }

  /** The same with other kubelets. */
  public WorldSettings withKubelets(KubeletOptions other) {
    return new WorldSettings(profile, options, other, gates, seed);
  }

  /** The same with other gates. */
  public WorldSettings withGates(FeatureGates other) {
    return new WorldSettings(profile, options, kubelets, other, seed);
  }

  /** The same with another seed. */
  public WorldSettings withSeed(long other) {
    return new WorldSettings(profile, options, kubelets, gates, other);
  }
}
