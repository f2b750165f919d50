package io.berth.benchmarks.plans;

import io.berth.app.Berth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@code berth} command, run in this process. */
final class BerthCommand {
  private BerthCommand() {}

  /** Returns the command's output. An argument of several lines stands for a YAML file with this content. */
  static String run(List<String> arguments) throws IOException {
    List<Path> files = new ArrayList<>();
    try {
      List<String> words = new ArrayList<>();
      for (String argument : arguments) {
        if (argument.contains("\n")) {
          files.add(Files.writeString(Files.createTempFile("berth", ".yaml"), argument));
        }
        words.add(argument.contains("\n") ? files.get(files.size() - 1).toString() : argument);
      }
      var out = new StringWriter();
      var err = new StringWriter();
      if (Berth.command().execute(new PrintWriter(out), new PrintWriter(err), words.toArray(String[]::new)) != 0) {
        throw new IllegalStateException("berth " + words + " failed: " + err);
      }
      return out.toString();
    } finally {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }
}
