package io.berth.benchmarks.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The command behind {@code benchmarks/simulate inputs}. */
final class LargeInput {
  private LargeInput() {}

  /** Takes the folder for the files. */
  public static void main(String[] args) throws IOException {
    new Inputs(Files.createDirectories(Path.of(args[0])), 1).place(1_500, 15_000);
  }
}
