package io.berth.conformance.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the checks of {@code conformance/compatibility}. */
public final class Main {
  private static final Pattern OPTION = Pattern.compile("(?<=\\s)--?[a-zA-Z][a-z0-9-]*(?=[=,\\[]| {2})");
  private static final Pattern SUBCOMMAND = Pattern.compile("(?m)(?<=^ {2})[a-z]+(?= {2})");

  private final Build released;
  private final Build current;
  private final Path scratch;
  private final CommandProcess oldCommand;
  private final CommandProcess newCommand;
  private int passed;
  private int failed;

  private Main(Build released, Build current, Path scratch) throws IOException {
    this.released = released;
    this.current = current;
    this.scratch = scratch;
    oldCommand = new CommandProcess(released, current, released.root());
    newCommand = new CommandProcess(current, current, current.root());
  }

  /** Takes the root and the class path of the release, the same of the working tree, and an empty folder. */
  public static void main(String[] args) throws IOException {
    var main = new Main(build(args[0], args[1]), build(args[2], args[3]), Path.of(args[4]));
    main.check("public types", main::compareTypes);
    main.check("generated program", main::runGeneratedProgram);
    main.check("samples", main::runSamples);
    main.check("command line", () -> main.compareOptions(List.of()) + " options");
    main.check("exit status and JSON keys", main::compareOutputs);
    main.check("a recording by the release", main::replayNewRecording);
    for (Path recording : Build.filesUnder(main.current.root().resolve("conformance/recordings"), ".berth")) {
      main.check(main.current.root().relativize(recording).toString(), () -> main.replay(recording));
    }
    main.oldCommand.close();
    main.newCommand.close();
    System.out.println(main.passed + " passed, " + main.failed + " failed");
    System.exit(main.failed == 0 ? 0 : 1);
  }

  private static Build build(String root, String classPath) {
    return new Build(Path.of(root), List.of(classPath.split(File.pathSeparator)));
  }

  private void check(String name, Callable<String> check) {
    try {
      System.out.println("ok      " + name + ": " + check.call());
      passed++;
    } catch (Exception e) {
      System.out.println("FAILED  " + name + ": " + e);
      failed++;
    }
  }

  private String compareTypes() throws IOException, ClassNotFoundException {
    List<String> breaks = ApiComparison.breaks(released, current);
    require(breaks.isEmpty(), "incompatible changes\n" + String.join("\n", breaks));
    return released.publicTypes().size() + " compared";
  }

  private String runGeneratedProgram() throws IOException, ClassNotFoundException, InterruptedException {
    Path sources = Files.createTempDirectory(scratch, "sources");
    Files.writeString(sources.resolve(ApiProgram.MAIN_CLASS + ".java"), ApiProgram.source(released.publicTypes()));
    return current.with(compileForBoth(sources)).run(ApiProgram.MAIN_CLASS, List.of());
  }

  /** Compiles the release's samples, and runs those that need neither arguments nor a real cluster. */
  private String runSamples() throws IOException, InterruptedException {
    Path sources = released.root().resolve("examples/src/main/java");
    Path classes = compileForBoth(sources);
    int count = 0;
    for (Path file : Build.filesUnder(sources, ".java")) {
      String source = Files.readString(file);
      if (source.contains("void main(") && !source.contains("(args)") && !source.contains("KubernetesClientBuilder")) {
        current.with(classes).run(Build.className(sources.relativize(file)), List.of());
        count++;
      }
    }
    return count + " ran";
  }

  /** Returns the classes that were compiled against the release. */
  private Path compileForBoth(Path sources) throws IOException {
    Path classes = Files.createTempDirectory(scratch, "released");
    released.compile(sources, classes);
    current.compile(sources, Files.createTempDirectory(scratch, "current"));
    return classes;
  }

  /** Checks that a command and its subcommands still have their options, and returns the number of options. */
  private int compareOptions(List<String> command) throws IOException {
    String help = oldCommand.output(plus(command, "--help"));
    Set<String> missing = matches(OPTION, help);
    int count = missing.size();
    missing.removeAll(matches(OPTION, newCommand.output(plus(command, "--help"))));
    require(missing.isEmpty(), "berth " + String.join(" ", command) + " no longer has " + missing);
    int list = help.indexOf("Commands:");
    for (String subcommand : matches(SUBCOMMAND, list < 0 ? "" : help.substring(list))) {
      count += compareOptions(plus(command, subcommand));
    }
    return count;
  }

  private String compareOutputs() throws IOException {
    try (var onOldFiles = new CommandProcess(current, current, released.root())) {
      Path cases = current.root().resolve("conformance/command-lines");
      return new OutputComparison(oldCommand, onOldFiles).compare(released.root(), cases) + " command lines";
    }
  }

  private String replayNewRecording() throws IOException {
    String file = scratch.resolve("released.berth").toString();
    oldCommand.output(List.of("record", released.root().resolve("examples/manifests/shop").toString(), "--out", file));
    List<String> replay = List.of("simulate", "--replay", file);
    String expected = lastLine(oldCommand.output(replay));
    String last = lastLine(newCommand.output(replay));
    require(last.equals(expected), "expected \"" + expected + "\", but it ended with \"" + last + "\"");
    return last;
  }

  private static String lastLine(String text) {
    return text.lines().reduce("", (earlier, later) -> later);
  }

  /** Replays NAME.berth with the options in NAME.options, if any. The last line must begin with the text in NAME.expected. */
  private String replay(Path recording) throws IOException {
    String name = recording.toString().replaceFirst("\\.berth$", "");
    List<String> arguments = new ArrayList<>(List.of("simulate", "--replay", recording.toString()));
    if (Files.exists(Path.of(name + ".options"))) {
      arguments.addAll(Files.readAllLines(Path.of(name + ".options")));
    }
    String expected = Files.readString(Path.of(name + ".expected")).strip();
    String last = lastLine(newCommand.output(arguments));
    require(last.startsWith(expected), "expected \"" + expected + "\", but it ended with \"" + last + "\"");
    return last;
  }

  private static Set<String> matches(Pattern pattern, String text) {
    return new TreeSet<>(pattern.matcher(text).results().map(MatchResult::group).toList());
  }

  private static List<String> plus(List<String> words, String last) {
    List<String> all = new ArrayList<>(words);
    all.add(last);
    return all;
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
