package io.berth.benchmarks.largejobs;

import io.berth.app.config.GpuCluster;
import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import java.util.Set;

/** A row of the table: the part of the configuration that is on, and whether pods have deadlines. */
enum Policy {
  SPREADING("spreading"),
  PACKING("packing"),
  HELD("held room, no deadlines"),
  BACKFILL("held room and backfill");

  private static final Set<String> QUEUES_AND_GANGS = Set.of(GpuCluster.NAME, QueueCapacity.NAME, FairShare.NAME, KaiPodGroups.NAME);

  private final String title;

  Policy(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Returns the profile without the plugins that this row does not have. Preemption would only cost time among equal priorities. */
  Profile of(Profile whole) {
    Profile.Builder defaults = DefaultProfile.profile().toBuilder();
    Profile.Builder builder = whole.toBuilder();
    whole.plugins().stream().map(plugin -> plugin.name()).filter(name -> !defaults.isEnabled(name) && !has(name)).forEach(builder::disable);
    return builder.disable("DefaultPreemption").build();
  }

  private boolean has(String plugin) {
    return switch (this) {
      case SPREADING -> QUEUES_AND_GANGS.contains(plugin);
      case PACKING -> QUEUES_AND_GANGS.contains(plugin) || plugin.equals(GpuPacking.NAME);
      case HELD, BACKFILL -> true;
    };
  }
}
