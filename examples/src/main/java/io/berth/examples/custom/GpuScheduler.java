package io.berth.examples.custom;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;

/** The {@code berth} command with one more plugin. */
public final class GpuScheduler {
  private GpuScheduler() {}

  public static void main(String[] args) {
    Berth.command(PluginRegistry.builtIn().plugin("GpuReserve", handle -> new GpuReserve())).main(args);
  }
}
