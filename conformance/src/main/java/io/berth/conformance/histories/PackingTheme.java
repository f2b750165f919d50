package io.berth.conformance.histories;

import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.Profile;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Histories with {@link GpuPacking}, except for every fourth seed. It adds no steps: all rules must hold whatever it chooses. */
record PackingTheme() implements Theme {
  static final String NAME = "packing";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 3;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new ThemeRun() {
      private boolean packs;
      private boolean keepsServersTogether;

      @Override
      public void configure(long seed) {
        packs = Math.floorMod(seed, 4) != 0;
        keepsServersTogether = Math.floorMod(seed, 4) == 1;
      }

      @Override
      public boolean packsGpus() {
        return packs;
      }

      @Override
      public void enable(Profile.Builder profile) {
        if (packs) {
          profile.enable(GpuPacking.NAME, GpuPacking.factory(Map.of("keepServersTogether", keepsServersTogether)));
        }
      }
    };
  }
}
