package io.berth.app.internal.server;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.simple.SimpleLogger;
import org.slf4j.simple.SimpleLoggerFactory;
import org.slf4j.simple.SimpleServiceProvider;

/**
 * A variant of slf4j-simple that writes JSON to standard error, with the same settings for levels. It is selected by the property
 * {@code slf4j.provider} and is not registered as a service, so it never competes with a program's own backend.
 */
public final class JsonLogProvider extends SimpleServiceProvider {
  private final ILoggerFactory factory = new SimpleLoggerFactory() {
    @Override
    protected Logger createLogger(String name) {
      return new JsonLogger(name);
    }
  };

  /** Creates the provider, for SLF4J. */
  public JsonLogProvider() {}

  @Override
  public ILoggerFactory getLoggerFactory() {
    return factory;
  }

  private static final class JsonLogger extends SimpleLogger {
    private static final long serialVersionUID = 1;

    JsonLogger(String name) {
      super(name);
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level, @Nullable Marker marker, String pattern, Object @Nullable [] arguments, @Nullable Throwable error) {
      System.err.println(JsonLine.of(Instant.now(), level, getName(), MessageFormatter.basicArrayFormat(pattern, arguments), error));
    }
  }
}
