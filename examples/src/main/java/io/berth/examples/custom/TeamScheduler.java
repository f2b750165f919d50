package io.berth.examples.custom;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;

/** The {@code berth} command with all three sample plugins. */
public final class TeamScheduler {
  static final PluginRegistry PLUGINS = PluginRegistry.builtIn()
      .plugin("GpuReserve", handle -> new GpuReserve())
      .plugin("TeamQuota", TeamQuota::new)
      .plugin("Approval", Approval.Args.class, Approval::new);

  private TeamScheduler() {}

  public static void main(String[] args) {
    command().main(args);
  }

  static Berth command() {
    return Berth.command(PLUGINS);
  }
}
