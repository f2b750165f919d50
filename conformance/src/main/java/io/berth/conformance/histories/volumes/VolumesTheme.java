package io.berth.conformance.histories.volumes;

import io.berth.conformance.histories.Theme;
import io.berth.conformance.histories.ThemeDraft;
import io.berth.conformance.histories.ThemeRun;
import java.util.random.RandomGenerator;

/** The theme {@code --with volumes}. */
public record VolumesTheme() implements Theme {
  public static final String NAME = "volumes";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 1;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new VolumesDraft(random);
  }

  @Override
  public ThemeRun run() {
    return new VolumesRun();
  }
}
