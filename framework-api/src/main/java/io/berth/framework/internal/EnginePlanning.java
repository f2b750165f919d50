package io.berth.framework.internal;

import io.berth.framework.Handle;
import io.berth.framework.planning.Planning;

/** The part of {@link Planning} that only an engine has. */
public interface EnginePlanning extends Planning {
  /** Returns whether the cluster is listed, and neither a trial nor a cycle keeps a new trial from beginning. */
  boolean canBeginTrial();

  /** As {@link #canBeginTrial()}, for code that is called both inside and outside of cycles. */
  static boolean canBeginTrial(Handle handle) {
    return handle.planning() instanceof EnginePlanning engine && engine.canBeginTrial();
  }
}
