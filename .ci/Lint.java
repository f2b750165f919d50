import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Runs Error Prone and NullAway on many modules in one JVM. Takes the file {@code target/lint.classpath} of each. */
final class Lint {
  public static void main(String[] args) throws IOException {
    Set<Path> exempt =
        Files.readAllLines(Path.of(".ci", "unlinted.txt")).stream().map(line -> Path.of(line).toAbsolutePath()).collect(Collectors.toSet());
    boolean clean = true;
    for (String argument : args) {
      Path classPath = Path.of(argument).toRealPath();
      Path module = classPath.getParent().getParent();
      clean &= check(module.resolve("src/main/java"), exempt, classPath, "ERROR");
      clean &= check(module.resolve("src/test/java"), exempt, classPath, "OFF");
    }
    System.exit(clean ? 0 : 1);
  }

  private static List<String> sources(Path folder, Set<Path> exempt) throws IOException {
    try (Stream<Path> files = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
      return files.filter(file -> !exempt.contains(file)).map(Path::toString).filter(name -> name.endsWith(".java")).sorted().toList();
    }
  }

  private static boolean check(Path folder, Set<Path> exempt, Path classPath, String nullAway) throws IOException {
    List<String> sources = sources(folder, exempt);
    // The compiler reads exempt sources that others refer to, if they have not been compiled.
    String excluded = exempt.stream().filter(file -> file.startsWith(folder)).map(file -> Pattern.quote(folder.relativize(file).toString()))
        .collect(Collectors.joining("|", ".*/(", ")"));
    String output = Files.createDirectories(classPath.resolveSibling("lint")).toString();
    // With a processor path that has no tools, javac takes those of this JVM, which are loaded and compiled only once.
    List<String> arguments = new ArrayList<>(List.of("-d", output, "-processorpath", output, "-sourcepath", folder.toString(),
        "-implicit:none", "-cp", Files.readString(classPath), "-encoding", "UTF-8", "-Werror", "-proc:none", "-parameters",
        "-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW",
        // InlineMeSuggester asks for an annotation that would add a dependency to framework-api.
        "-Xplugin:ErrorProne -Xep:InlineMeSuggester:OFF -Xep:NullAway:" + nullAway + " -XepOpt:NullAway:AnnotatedPackages=io.berth"
            + " -XepExcludedPaths:" + excluded));
    arguments.addAll(sources);
    return sources.isEmpty() || ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) == 0;
  }
}
