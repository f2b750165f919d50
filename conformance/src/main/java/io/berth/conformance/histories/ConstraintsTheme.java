package io.berth.conformance.histories;

import java.util.random.RandomGenerator;

/**
 * Gives contended jobs the constraints of real ones. Their replicas are spread over zones. With {@code dra}, their claims have alternatives
 * or are shared; and with {@code volumes}, they mount volumes as usual. It needs the theme {@code workloads}, whose templates it shapes.
 */
record ConstraintsTheme() implements Theme {
  static final String NAME = "constraints";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean isConstrained() {
    return true;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new ThemeRun() {};
  }
}
