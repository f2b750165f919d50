package io.berth.whatif.internal.input;

import java.util.function.Supplier;

/** A display of how far a long run has come. Called on the thread of the run. */
public interface Progress {
  /** Shows nothing. */
  Progress NONE = text -> {};

  /** Offers a new text. Called often, so the text is computed only on demand. */
  void show(Supplier<String> text);

  /** Does work that cannot tell how far it has come, and meanwhile shows what it is and for how long it has run. */
  default <T> T during(String what, Supplier<T> work) {
    return work.get();
  }

  /** Ends a phase of the run, after which the caller may print. */
  default void clear() {}
}
