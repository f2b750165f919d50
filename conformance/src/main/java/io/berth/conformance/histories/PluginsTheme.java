package io.berth.conformance.histories;

import io.berth.framework.Profile;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Histories with a {@link ThrowingPlugin}, except for every third seed. The embedder's victim rule of the theme {@code preemption} then
 * throws instead of refusing. The theme adds no steps and no excuses: all rules must hold as if nothing were thrown.
 */
record PluginsTheme() implements Theme {
  static final String NAME = "plugins";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 9;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return ThemeDraft.WITHOUT_STEPS;
  }

  @Override
  public ThemeRun run() {
    return new Run();
  }

  /** Throws in the named callback if this theme is among the given ones, and is on for the history's seed. */
  static void throwIfAmong(List<ThemeRun> themes, String callback) {
    for (ThemeRun theme : themes) {
      if (theme instanceof Run run && run.isOn()) {
        throw run.failure(callback);
      }
    }
  }

  private static final class Run implements ThemeRun {
    private static final int CALLS_PER_FAILURE = 8;

    private final Map<String, Long> counts = new TreeMap<>();
    private final Thread history = Thread.currentThread();
    private RandomGenerator random = new SplittableRandom(0);
    private boolean on;

    @Override
    public void configure(long seed) {
      on = Math.floorMod(seed, 3) != 0;
      random = new SplittableRandom(seed);
    }

    @Override
    public void enable(Profile.Builder profile) {
      if (on) {
        profile.enable(ThrowingPlugin.NAME, handle -> new ThrowingPlugin(handle, this::throwAtRandom));
      }
    }

    /** A fit check has the same plugins on a thread of its own. It would rightly give no answer after an exception. */
    private boolean isOn() {
      return on && Thread.currentThread().equals(history);
    }

    private void throwAtRandom(String callback) {
      if (isOn() && random.nextInt(CALLS_PER_FAILURE) == 0) {
        throw failure(callback);
      }
    }

    private ScriptedFailure failure(String callback) {
      counts.merge("exceptions in " + callback, 1L, Long::sum);
      return new ScriptedFailure("a failure in " + callback);
    }

    @Override
    public Map<String, Long> counts() {
      return counts;
    }
  }
}
