package io.berth.conformance.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the checks of {@code conformance/compatibility}. */
public final class Main {
  private static final Pattern OPTION = Pattern.compile("(?<=\\s)--?[a-zA-Z][a-z0-9-]*(?=[=,\\[]| {2})");
  private static final Pattern SUBCOMMAND = Pattern.compile("(?m)(?<=^ {2})[a-z]+(?= {2})");

  /** A check that adds its differences from the release to a list, and returns a summary. It throws for what no upgrade step excuses. */
  private interface Check {
    String run(List<String> found) throws IOException, InterruptedException;
  }

  private final Build released;
  private final Build current;
  private final Path scratch;
  private final CommandProcess oldCommand;
  private final CommandProcess newCommand;
  private final IntendedBreaks breaks;
  private int passed;
  private int failed;

  private Main(Build released, Build current, Path scratch) throws IOException {
    this.released = released;
    this.current = current;
    this.scratch = scratch;
    breaks = new IntendedBreaks(listed("breaks.txt"));
    oldCommand = new CommandProcess(released, current, released.root());
    newCommand = new CommandProcess(current, current, current.root());
  }

  /** Takes the root and the class path of the release, the same of the working tree, and an empty folder. */
  public static void main(String[] args) throws IOException {
    var main = new Main(build(args[0], args[1]), build(args[2], args[3]), Path.of(args[4]));
    main.check("documented types", main::compareTypes);
    main.check("samples", main::runSamples);
    main.check("command line", found -> main.compareOptions(List.of(), found) + " options");
    main.check("exit status and JSON keys", main::compareOutputs);
    main.check("a recording by the release", found -> main.replayNewRecording());
    for (Path recording : Build.filesUnder(main.current.root().resolve("conformance/recordings"), ".berth")) {
      main.check(main.current.root().relativize(recording).toString(), found -> main.replay(recording));
    }
    main.check("intended breaks", found -> main.checkBreaks());
    main.oldCommand.close();
    main.newCommand.close();
    System.out.println(main.passed + " passed, " + main.failed + " failed");
    System.exit(main.failed == 0 ? 0 : 1);
  }

  private static Build build(String root, String classPath) {
    return new Build(Path.of(root), List.of(classPath.split(File.pathSeparator)));
  }

  private List<String> listed(String file) throws IOException {
    return OutputComparison.entries(current.root().resolve("conformance/release").resolve(file));
  }

  private void check(String name, Check check) {
    try {
      List<String> found = new ArrayList<>();
      String summary = check.run(found);
      List<String> unlisted = breaks.unlisted(found);
      require(unlisted.isEmpty(), "conformance/release/breaks.txt does not list these differences\n  " + String.join("\n  ", unlisted));
      System.out.println("ok      " + name + ": " + summary);
      passed++;
    } catch (Exception e) {
      System.out.println("FAILED  " + name + ": " + e);
      failed++;
    }
  }

  private String checkBreaks() throws IOException {
    List<String> faults = breaks.faults(Files.readString(current.root().resolve("CHANGELOG.md")));
    require(faults.isEmpty(), "conformance/release/breaks.txt is wrong\n  " + String.join("\n  ", faults));
    return breaks.size() + " listed";
  }

  private String compareTypes(List<String> found) throws IOException {
    DocumentedApi api = DocumentedApi.parse(listed("documented-api.txt"));
    found.addAll(ApiComparison.breaks(released, current, api));
    return api.types().size() + " compared";
  }

  /** Compiles the release's samples against both versions. Runs the old classes that need neither arguments nor a real cluster. */
  private String runSamples(List<String> found) throws IOException, InterruptedException {
    Path sources = released.root().resolve("examples/src/main/java");
    Path classes = Files.createTempDirectory(scratch, "released");
    List<String> errors = released.compile(sources, classes);
    require(errors.isEmpty(), "the release does not compile its own samples: " + errors);
    found.addAll(current.compile(sources, Files.createTempDirectory(scratch, "current")));
    int count = 0;
    for (Path file : Build.filesUnder(sources, ".java")) {
      String source = Files.readString(file);
      if (source.contains("void main(") && !source.contains("(args)") && !source.contains("KubernetesClientBuilder")) {
        String sample = Build.className(sources.relativize(file));
        int status = current.with(classes).run(sample);
        if (status != 0) {
          found.add(sample + " exits with " + status);
        }
        count++;
      }
    }
    return count + " ran";
  }

  /** Finds the options that a command and its subcommands have lost, and returns the number of options in the release. */
  private int compareOptions(List<String> command, List<String> found) throws IOException {
    String help = oldCommand.output(plus(command, "--help"));
    Set<String> missing = matches(OPTION, help);
    int count = missing.size();
    missing.removeAll(matches(OPTION, newCommand.run(plus(command, "--help")).out()));
    missing.forEach(option -> found.add(String.join(" ", plus(command, "no longer has " + option))));
    int list = help.indexOf("Commands:");
    for (String subcommand : matches(SUBCOMMAND, list < 0 ? "" : help.substring(list))) {
      count += compareOptions(plus(command, subcommand), found);
    }
    return count;
  }

  private String compareOutputs(List<String> found) throws IOException {
    try (var onOldFiles = new CommandProcess(current, current, released.root())) {
      Path cases = current.root().resolve("conformance/command-lines");
      return new OutputComparison(oldCommand, onOldFiles).compare(released.root(), cases, found) + " command lines";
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
