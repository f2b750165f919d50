package io.berth.app.internal.run;

/** Lets log lines begin with date and time, for commands that follow a real cluster. */
public final class LogTimes {
  private static final String FORMAT = "org.slf4j.simpleLogger.dateTimeFormat";

  /** Off by default, because simulations have these warnings in their reports. */
  private static final String REPORTED = "io.berth.services.internal.base.GroupWarnings";

  private LogTimes() {}

  /** To be called before anything is logged; what the user has set stays. */
  public static void show() {
    System.getProperties().putIfAbsent(FORMAT, "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.log." + REPORTED, "warn");
  }
}
