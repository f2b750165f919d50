package io.berth.conformance.mutations;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs the test classes that mutations name, each in a JVM of its own and in the folder of its module. */
final class NamedTests {
  private static final String SOURCES = "/src/test/java/";
  private static final Pattern FAILED_TEST = Pattern.compile("JUnit Jupiter:([\\w:]+)");

  private final Path root;
  private final Map<String, String> classPathByModule = new HashMap<>();
  private final Set<String> passingUnchanged = new HashSet<>();

  private record Output(int status, String text) {}

  NamedTests(Path root) {
    this.root = root.toAbsolutePath();
  }

  /**
   * Returns the name of the first test that fails with the mutated classes.
   *
   * @param file the source of the test class, relative to the root
   * @throws IllegalArgumentException if the class does not pass on the unchanged source
   */
  Optional<String> firstFailure(String file, Path mutatedClasses) throws IOException {
    String classPath = classPathOf(moduleOf(file));
    if (!passingUnchanged.contains(file)) {
      requireSuccess(runTests(file, classPath), file + " fails without a mutation");
      passingUnchanged.add(file);
    }
    Output mutated = runTests(file, mutatedClasses.toAbsolutePath() + File.pathSeparator + classPath);
    return FAILED_TEST.matcher(mutated.text).results().map(failure -> failure.group(1)).findFirst();
  }

  private static String moduleOf(String file) {
    return file.substring(0, file.indexOf(SOURCES));
  }

  private String classPathOf(String module) throws IOException {
    String classPath = classPathByModule.get(module);
    if (classPath == null) {
      Output build = run(new ProcessBuilder(root.resolve("scripts/test-classpath").toString(), module)
          .redirectError(ProcessBuilder.Redirect.INHERIT));
      requireSuccess(build, "cannot compile the tests of " + module);
      classPath = build.text.strip();
      classPathByModule.put(module, classPath);
    }
    return classPath;
  }

  private Output runTests(String file, String classPath) throws IOException {
    Path module = root.resolve(moduleOf(file));
    boolean checksShortcuts = Files.readString(module.resolve("pom.xml")).contains("<berth.checkShortcuts>true<");
    var command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-ea", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dberth.internal.checkShortcuts=" + checksShortcuts, "-cp", classPath,
        "org.junit.platform.console.ConsoleLauncher", "execute", "--select-class", Mutation.classOf(file),
        "--fail-fast", "--fail-if-no-tests", "--details=summary", "--disable-ansi-colors");
    return run(command.directory(module.toFile()).redirectErrorStream(true));
  }

  private static Output run(ProcessBuilder command) throws IOException {
    Process process = command.start();
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Output(process.onExit().join().exitValue(), text);
  }

  private static void requireSuccess(Output output, String problem) {
    if (output.status != 0) {
      throw new IllegalArgumentException(problem + "\n" + output.text);
    }
  }
}
