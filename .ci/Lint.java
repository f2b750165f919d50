import static java.util.function.Predicate.not;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone and NullAway on many modules in one JVM. Takes the file {@code target/lint.classpath} of each.
 *
 * <p>The property {@code lint.unchanged} may name a list of files that have passed before. Of those, only the main sources are checked
 * again, and only by NullAway, whose findings often depend on the signatures in other files. Few of Error Prone's do, and the weekly
 * {@code scripts/lint --all} finds those. Run it too after a change of the checks.
 */
final class Lint {
  private static final String ALL_CHECKS = "-Xep:InlineMeSuggester:OFF"; // it asks for an annotation, and so for a dependency
  private static final String NO_CHECKS = "-XepDisableAllChecks";

  public static void main(String[] args) throws IOException {
    Set<Path> exempt = listedIn(".ci/unlinted.txt");
    Set<Path> unchanged = System.getProperty("lint.unchanged") == null ? Set.of() : listedIn(System.getProperty("lint.unchanged"));
    boolean clean = true;
    for (String argument : args) {
      Path classPath = Path.of(argument).toRealPath();
      Path module = classPath.getParent().getParent();
      Path main = module.resolve("src/main/java");
      clean &= check(main, not(unchanged::contains), exempt, classPath, ALL_CHECKS + " -Xep:NullAway:ERROR");
      clean &= check(main, unchanged::contains, exempt, classPath, NO_CHECKS + " -Xep:NullAway:ERROR");
      clean &= check(module.resolve("src/test/java"), not(unchanged::contains), exempt, classPath, ALL_CHECKS + " -Xep:NullAway:OFF");
    }
    System.exit(clean ? 0 : 1);
  }

  private static Set<Path> listedIn(String list) throws IOException {
    return Files.readAllLines(Path.of(list)).stream().map(line -> Path.of(line).toAbsolutePath()).collect(Collectors.toSet());
  }

  private static List<String> sources(Path folder, Predicate<Path> among) throws IOException {
    try (Stream<Path> files = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
      return files.filter(among).map(Path::toString).filter(name -> name.endsWith(".java")).sorted().toList();
    }
  }

  private static boolean check(Path folder, Predicate<Path> among, Set<Path> exempt, Path classPath, String checks) throws IOException {
    List<String> sources = sources(folder, among.and(not(exempt::contains)));
    // The compiler reads exempt sources that others refer to, if they have not been compiled.
    String excluded = exempt.stream().filter(file -> file.startsWith(folder)).map(file -> Pattern.quote(folder.relativize(file).toString()))
        .collect(Collectors.joining("|", ".*/(", ")"));
    String output = Files.createDirectories(classPath.resolveSibling("lint")).toString();
    // With a processor path that has no tools, javac takes those of this JVM, which are loaded and compiled only once.
    List<String> arguments = new ArrayList<>(List.of("-d", output, "-processorpath", output, "-sourcepath", folder.toString(),
        "-implicit:none", "-cp", Files.readString(classPath), "-encoding", "UTF-8", "-Werror", "-proc:none", "-parameters",
        "-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW",
        "-Xplugin:ErrorProne " + checks + " -XepOpt:NullAway:AnnotatedPackages=io.berth -XepExcludedPaths:" + excluded));
    arguments.addAll(sources);
    return sources.isEmpty() || ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) == 0;
  }
}
