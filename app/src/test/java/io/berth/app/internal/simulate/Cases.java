package io.berth.app.internal.simulate;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs {@code berth simulate} on the sample inputs in {@code src/test/resources/cases}, one folder per case. */
public final class Cases {
  private Cases() {}

  public static Path folder(String name) {
    return Path.of("src/test/resources/cases", name);
  }

  /** Runs as if the case's folder were the working directory: file names in arguments and output are relative to it. */
  public static Ran simulate(String name, String... args) {
    Path folder = folder(name);
    Stream<String> resolved = Stream.of(args).map(arg -> Files.exists(folder.resolve(arg)) ? folder.resolve(arg).toString() : arg);
    Ran ran = Ran.berth(Stream.concat(Stream.of("simulate"), resolved).toArray(String[]::new));
    String prefix = folder + File.separator;
    return new Ran(ran.status(), ran.out().replace(prefix, ""), ran.err().replace(prefix, ""));
  }
}
