package io.berth.app.internal.run;

import io.berth.app.internal.server.LogDefaults;

/** Lets log lines begin with date and time, for commands that follow a real cluster. */
public final class LogTimes {
  private static final String FORMAT = "org.slf4j.simpleLogger.dateTimeFormat";

  private LogTimes() {}

  /** Call it before anything is logged. It keeps the user's format, and turns on the warnings that simulations leave to their reports. */
  public static void show() {
    System.getProperties().putIfAbsent(FORMAT, "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    System.getProperties().replace(LogDefaults.REPORTED_WARNINGS, "off", "warn");
  }
}
