package io.berth.services.internal.base;

import io.berth.framework.Timers;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/** The level at which a scheduler logs what it decides. A simulation's decisions must not look real in the log of its application. */
public final class DecisionLog {
  private DecisionLog() {}

  /** Returns a builder of a line at this level, or at DEBUG in virtual time. */
  public static LoggingEventBuilder at(Level level, Logger log, Timers timers) {
    return log.atLevel(timers.isVirtual() ? Level.DEBUG : level);
  }
}
