package io.berth.conformance.histories;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The command behind {@code conformance/histories}. */
public final class Main {
  private Main() {}

  /** Runs the command and ends the process with its exit status. */
  public static void main(String[] args) {
    int status = run(List.of(args), System.out, System.err);
    if (status != 0) {
      System.exit(status);
    }
  }

  static int run(List<String> args, PrintStream out, PrintStream err) {
    if (args.contains("--help") || args.contains("-h")) {
      out.println(CommandLine.USAGE);
      return 0;
    }
    String mode = args.size() < 2 ? "" : args.get(0);
    try {
      if (mode.equals("--replay") && args.size() == 2) {
        return print(HistoryFile.read(Path.of(args.get(1))), out) ? 0 : 1;
      }
      return mode.equals("--save")
          ? generate(args.subList(2, args.size()), Path.of(args.get(1)), out, err)
          : generate(args, null, out, err);
    } catch (IOException unusable) {
      err.println(unusable);
      return 2;
    }
  }

  private static int generate(List<String> args, @Nullable Path saveTo, PrintStream out, PrintStream err) throws IOException {
    CommandLine command;
    try {
      command = CommandLine.parse(args);
    } catch (IllegalArgumentException unusable) {
      err.println(unusable.getMessage());
      err.println(CommandLine.USAGE);
      return 2;
    }
    if (saveTo != null) {
      save(command, saveTo, out);
      return 0;
    }
    if (command.print()) {
      print(HistoryGenerator.of(command.seed(), command.options()), out);
      return 0;
    }
    return new Batch(command, out).run(ExpectedFailures.of(command)) == 0 ? 0 : 1;
  }

  private static void save(CommandLine command, Path file, PrintStream out) throws IOException {
    History history = HistoryGenerator.of(command.seed(), command.options());
    String broken = HistoryRun.of(history).rule();
    History saved = broken != null && command.shrink() ? Shrinker.shrink(history, broken) : history;
    HistoryFile.write(saved, file);
    out.println("saved " + saved.steps().size() + " steps, which break " + (broken == null ? "no rule" : "the rule " + broken));
  }

  /** Returns whether every rule held. */
  private static boolean print(History history, PrintStream out) {
    out.println(history);
    out.println();
    out.println("what happened:");
    HistoryRun.Result result = HistoryRun.of(history);
    out.println(result.story());
    out.println();
    out.println(result.passed() ? "everything held" : result.rule() + ": " + result.message());
    return result.passed();
  }
}
