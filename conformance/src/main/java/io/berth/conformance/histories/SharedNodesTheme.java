package io.berth.conformance.histories;

import java.util.random.RandomGenerator;

/** OPSche's arguments {@code shareNodes} and {@code protectServices}, for two seeds in five. Without plans this theme adds nothing. */
record SharedNodesTheme() implements Theme {
  static final String NAME = "shared-nodes";

  /** The mark by which {@link OpscheRun} knows of this theme. */
  record Run() implements ThemeRun {}

  static boolean isEnabled(long seed) {
    return Math.floorMod(seed, 5) < 2;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 21;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new Run();
  }
}
