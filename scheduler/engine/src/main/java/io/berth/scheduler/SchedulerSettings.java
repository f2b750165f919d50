package io.berth.scheduler;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import java.util.List;

/**
 * The settings that decide how a scheduler places pods, apart from its cluster, clock and threads. {@code SchedulerConfiguration} in
 * {@code berth-config} reads them from a file, and {@code Scenario.withConfiguration} tests them.
 */
public interface SchedulerSettings {
  /** Returns the profiles, at least one, in their order. */
  List<Profile> profiles();

  /** Returns the feature gates. */
  FeatureGates gates();

  /** Returns the options that all profiles share. */
  SchedulerOptions options();
}
