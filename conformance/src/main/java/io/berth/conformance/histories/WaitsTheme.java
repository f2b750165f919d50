package io.berth.conformance.histories;

import io.berth.framework.FeatureGates;
import java.util.random.RandomGenerator;

/** Lets preemptors wait for terminating pods. It needs the theme {@code preemption}. */
record WaitsTheme() implements Theme {
  static final String NAME = "waits";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new Run();
  }

  static final class Run implements ThemeRun {
    @Override
    public FeatureGates gates(FeatureGates gates) {
      return gates.with(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true);
    }
  }
}
