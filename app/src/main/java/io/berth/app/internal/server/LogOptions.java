package io.berth.app.internal.server;

import io.berth.app.internal.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of a server's log. They set the system properties of slf4j-simple, which users can also set directly. */
public final class LogOptions {
  private static final String PREFIX = LogDefaults.PREFIX;
  private static final String BERTH = "io.berth";
  private static final Pattern LEVEL = Pattern.compile("(?:([\\w.$]+)=)?((?i)trace|debug|info|warn|error|off)");

  /** A name, because the class cannot be loaded in a program that has replaced slf4j-simple. */
  private static final String JSON_PROVIDER = "io.berth.app.internal.server.JsonLogProvider";

  private enum Format { TEXT, JSON }

  @Option(
      names = "--log-level",
      paramLabel = "[LOGGER=]LEVEL",
      split = ",",
      description = "error, warn, info (the default), debug, trace or off: for Berth's loggers, or for a package or class; repeatable.")
  private List<String> levels = new ArrayList<>();

  @Option(names = "--logging-format", paramLabel = "text|json", description = "The format of the log on standard error (default: text).")
  private Format format = Format.TEXT;

  /** Creates the options, for picocli. */
  public LogOptions() {}

  /** Configures the log, and returns a console whose messages have the log's format. Call it before the first logger is created. */
  public Console start(CommandSpec command, Console console) {
    configure(command, System.getProperties(), fileSettings());
    boolean json = format == Format.JSON;
    if (json && LogOptions.class.getResource("/org/slf4j/simple/SimpleLogger.class") != null) {
      System.getProperties().putIfAbsent("slf4j.provider", JSON_PROVIDER);
      System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
    }
    var err = new PrintWriter(new MessageWriter(console.err(), json, InstantSource.system()));
    String backend = json || !levels.isEmpty() ? LoggerFactory.getILoggerFactory().getClass().getName() : JSON_PROVIDER;
    if (!backend.startsWith(JSON_PROVIDER) && !backend.startsWith("org.slf4j.simple.")) {
      err.println("warning: --log-level and --logging-format do not configure " + backend + "; use that backend's own settings");
    } else if (json && !backend.startsWith(JSON_PROVIDER)) {
      err.println("warning: loggers write text, because the program created one before the command started; create it later");
    }
    return new Console(console.in(), console.out(), err, console.errIsTerminal(), console.nanoTime());
  }

  /** Options override system properties, and those and a program's own {@code simplelogger.properties} override the defaults. */
  void configure(CommandSpec command, Properties system, Properties file) {
    for (String given : levels) {
      Matcher level = LEVEL.matcher(given);
      if (!level.matches()) {
        throw new ParameterException(command.commandLine(),
            "--log-level " + given + " is invalid; give error, warn, info, debug, trace or off, optionally after a logger's name and '='.");
      }
      system.setProperty(PREFIX + "log." + (level.group(1) == null ? BERTH : level.group(1)), level.group(2).toLowerCase(Locale.ROOT));
    }
    system.putIfAbsent(PREFIX + "dateTimeFormat", file.getProperty(PREFIX + "dateTimeFormat", MessageWriter.TIME_PATTERN));
  }

  private static Properties fileSettings() {
    var settings = new Properties();
    try (InputStream in = LogOptions.class.getResourceAsStream("/simplelogger.properties")) {
      if (in != null) {
        settings.load(in);
      }
      return settings;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
