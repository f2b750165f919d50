package io.berth.conformance.histories;

import java.util.random.RandomGenerator;

/**
 * What histories can be about beside pods and nodes; {@code --with} names it. Keeps nothing: what a history's making or a run needs is in
 * what {@link #draft} and {@link #run} return. Two of the same name are the same.
 */
public interface Theme {
  /** One word, as {@code --with} names it. */
  String name();

  /**
   * What it adds to the making of one history.
   *
   * @param random to be drawn from and nothing else, so that the seed decides
   */
  ThemeDraft draft(RandomGenerator random);

  /** Returns whether the other themes are to keep their set-up tight and plain and their changes rare, so that pods compete for room. */
  default boolean isContended() {
    return false;
  }

  /** Returns whether the other themes are to give contended pods many constraints. */
  default boolean isConstrained() {
    return false;
  }

  /**
   * Returns the number of the theme's own random stream, or 0 for the common one. A theme with its own takes no other step's place, so it
   * leaves the other themes' draws unchanged.
   */
  default int stream() {
    return 0;
  }

  /** What it adds to one run of a history. Runs of several histories may go on at once. */
  ThemeRun run();
}
