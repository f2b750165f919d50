package io.berth.app.internal.server;

import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The settings of slf4j-simple in a process that is a {@code berth} command. They are system properties, because a
 * {@code simplelogger.properties} in the jar would also apply to every application that uses Berth as a library.
 */
public final class LogDefaults {
  static final String PREFIX = "org.slf4j.simpleLogger.";

  /** The level of the warnings that simulations have in their reports. */
  public static final String REPORTED_WARNINGS = PREFIX + "log.io.berth.services.internal.base.GroupWarnings";

  private static final List<String> SERVERS = List.of("run", "webhook");
  private static final List<String> REPORTS = List.of("simulate", "plan", "queues", "resize");

  private LogDefaults() {}

  /** Sets what the user has not set. Call it before the first logger is created. */
  public static void apply(String command) {
    apply(command, System.getProperties(), LogDefaults.class.getResource("/simplelogger.properties") != null);
  }

  /** A program that has its own {@code simplelogger.properties} keeps that file's levels, which system properties would override. */
  static void apply(String command, Properties system, boolean hasOwnFile) {
    if (REPORTS.contains(command)) {
      // Beside a report, log lines should read as the command's own warnings do. Virtual time makes a time stamp useless.
      fill(system, Map.of("showDateTime", "false", "showShortLogName", "false", "showLogName", "false", "warnLevelString", "warning:"));
    }
    if (hasOwnFile) {
      return;
    }
    boolean isServer = SERVERS.contains(command);
    fill(system, Map.of("log.io.berth", system.getProperty(PREFIX + "defaultLogLevel", isServer ? "info" : "warn")));
    // The client's layers repeat every lost connection with a stack trace.
    fill(system, Map.of("defaultLogLevel", "warn", "log.io.fabric8", "off", "log.io.vertx", "off", "log.io.netty", "off"));
    // Only commands that follow a real cluster set dateTimeFormat, since it takes long to load.
    fill(system, Map.of("showThreadName", "false", "showShortLogName", "true", "showDateTime", "true"));
    if (!isServer) {
      system.putIfAbsent(REPORTED_WARNINGS, "off");
    }
  }

  private static void fill(Properties system, Map<String, String> defaults) {
    defaults.forEach((name, value) -> system.putIfAbsent(PREFIX + name, value));
  }
}
