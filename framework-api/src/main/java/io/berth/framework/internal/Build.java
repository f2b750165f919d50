package io.berth.framework.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Properties;

/**
 * The version and the commit of Berth's jars. Packaging writes them into a resource, because a shaded jar has the application's manifest
 * instead of Berth's. Both are empty for classes that were never packaged.
 */
public final class Build {
  private static final Properties VALUES = read();

  private Build() {}

  public static Optional<String> version() {
    return value("version");
  }

  public static Optional<String> commit() {
    return value("commit");
  }

  private static Optional<String> value(String key) {
    return Optional.ofNullable(VALUES.getProperty(key)).filter(value -> !value.isEmpty());
  }

  private static Properties read() {
    var values = new Properties();
    try (InputStream in = Build.class.getResourceAsStream("build.properties")) {
      if (in != null) {
        values.load(in);
      }
      return values;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
