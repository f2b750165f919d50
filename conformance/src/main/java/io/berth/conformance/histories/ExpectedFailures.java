package io.berth.conformance.histories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the lines of {@code conformance/expected-failures.txt} that concern a run of histories. */
final class ExpectedFailures {
  private ExpectedFailures() {}

  /** The kind is a rule, which a colon and a part of the message may follow. */
  record Listed(String kind, String cause) {
    boolean matches(HistoryRun.Result result) {
      String[] parts = kind.split(": ", 2);
      return parts[0].equals(result.rule()) && (parts.length == 1 || result.message().contains(parts[1]));
    }
  }

  /** Reads the file that the launcher names. */
  static Map<Long, Listed> of(CommandLine command) throws IOException {
    String file = System.getProperty("berth.expectedFailures");
    return among(file == null ? List.of() : Files.readAllLines(Path.of(file)), command);
  }

  /** Returns the listed seeds that the command plays with the listed options. */
  static Map<Long, Listed> among(List<String> lines, CommandLine command) {
    Map<Long, Listed> bySeed = new TreeMap<>();
    for (String line : lines) {
      String[] fields = line.split(" *\\| *", 5);
      if (fields[0].equals("histories")) {
        CommandLine listed = CommandLine.parse(List.of(("--seed " + fields[2] + " " + fields[1]).split(" +")));
        long index = listed.seed() - command.seed();
        if (valuesOf(listed.options()).equals(valuesOf(command.options())) && index >= 0 && index < command.count()) {
          bySeed.put(listed.seed(), new Listed(fields[3], fields[4]));
        }
      }
    }
    return bySeed;
  }

  private static List<?> valuesOf(HistoryGenerator.Options options) {
    return List.of(options.maxNodes(), options.faults(), options.themes().stream().map(Theme::name).toList());
  }
}
