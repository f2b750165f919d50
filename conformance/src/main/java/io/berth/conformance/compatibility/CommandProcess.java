package io.berth.conformance.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** One version's {@code berth} command. A single JVM runs all command lines, since most take less time than its start. */
final class CommandProcess implements AutoCloseable {

  record Result(int status, String out, String err) {}

  private final Process process;

  /** Starts the command of {@code version} in a folder. {@link CommandLoop} comes from the working tree. */
  CommandProcess(Build version, Build current, Path folder) throws IOException {
    process = version.with(current.root().resolve("conformance/target/classes")).java(CommandLoop.class.getName(), List.of())
        .directory(folder.toFile()).start();
  }

  Result run(List<String> arguments) throws IOException {
    process.outputWriter(UTF_8).append(String.join("\t", arguments)).append('\n').flush();
    String answer = process.inputReader(UTF_8).readLine();
    if (answer == null) {
      throw new IOException("the process ended during berth " + String.join(" ", arguments));
    }
    String[] parts = answer.split(" ", -1);
    return new Result(Integer.parseInt(parts[0]), decoded(parts[1]), decoded(parts[2]));
  }

  /** Returns the standard output. Throws unless the exit status is 0. */
  String output(List<String> arguments) throws IOException {
    Result result = run(arguments);
    if (result.status != 0) {
      throw new IllegalStateException("berth " + String.join(" ", arguments) + " exited with " + result.status + "\n" + result.err);
    }
    return result.out;
  }

  private static String decoded(String text) {
    return new String(Base64.getDecoder().decode(text), UTF_8);
  }

  @Override
  public void close() {
    process.destroy();
  }
}
