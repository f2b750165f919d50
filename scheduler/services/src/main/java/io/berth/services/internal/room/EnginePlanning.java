package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import java.util.function.Function;

/** The part of {@link Planning} that only an engine has. */
public interface EnginePlanning extends Planning {
  /** Returns whether the cluster is listed, and neither a trial nor a cycle keeps a new trial from beginning. */
  boolean canBeginTrial();

  /** Runs a trial whose plugins read this view. Call {@link TrialView#trial}, which also removes and starts the view's pods. */
  <T> T trial(TrialView view, Function<Trial, T> steps);

  /** As {@link #canBeginTrial()}, for code that is called both inside and outside of cycles. */
  static boolean canBeginTrial(Handle handle) {
    return handle.planning() instanceof EnginePlanning engine && engine.canBeginTrial();
  }
}
