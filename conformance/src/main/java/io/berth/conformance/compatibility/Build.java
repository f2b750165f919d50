package io.berth.conformance.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * One compiled version of Berth.
 *
 * @param root the source tree; each module's classes are in its {@code target/classes}
 * @param classPath the modules and their dependencies
 */
record Build(Path root, List<String> classPath) {
  /** Returns the class files of the library modules by binary class name. */
  SortedMap<String, Path> classFiles() throws IOException {
    SortedMap<String, Path> files = new TreeMap<>();
    for (MavenModule module : MavenModule.allIn(root).stream().filter(MavenModule::isLibrary).toList()) {
      Path classes = module.folder().resolve("target/classes");
      for (Path file : filesUnder(classes, ".class")) {
        files.put(className(classes.relativize(file)), file);
      }
    }
    return files;
  }

  /** Compiles a folder of sources against this version, and returns one line for each error. */
  List<String> compile(Path sources, Path classes) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    List<String> options = List.of("-proc:none", "-d", classes.toString(), "-cp", joinedClassPath());
    try (StandardJavaFileManager files = compiler.getStandardFileManager(diagnostics, Locale.ROOT, UTF_8)) {
      compiler.getTask(null, files, diagnostics, options, null, files.getJavaFileObjectsFromPaths(filesUnder(sources, ".java"))).call();
    }
    return diagnostics.getDiagnostics().stream().filter(each -> each.getKind() == Diagnostic.Kind.ERROR).map(Build::describe).toList();
  }

  private static String describe(Diagnostic<? extends JavaFileObject> error) {
    String place = error.getSource() == null ? "" : new File(error.getSource().getName()).getName() + ":" + error.getLineNumber() + ": ";
    return place + error.getMessage(Locale.ROOT).replaceAll("\\s+", " ");
  }

  /** Returns this version with a program's classes first on the class path. */
  Build with(Path classes) {
    return new Build(root, Stream.concat(Stream.of(classes.toString()), classPath.stream()).toList());
  }

  /** Prepares a process for a main class. */
  ProcessBuilder java(String mainClass, List<String> arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(java, "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", "-cp", joinedClassPath(), mainClass));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }

  /** Runs a main class in a new process, and returns its exit status. */
  int run(String mainClass) throws IOException, InterruptedException {
    return java(mainClass, List.of()).redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor();
  }

  private String joinedClassPath() {
    return String.join(File.pathSeparator, classPath);
  }

  /** Returns the class name for the path of a source or class file, relative to the root package. */
  static String className(Path file) {
    String path = file.toString();
    return path.substring(0, path.lastIndexOf('.')).replace(File.separatorChar, '.');
  }

  static List<Path> filesUnder(Path folder, String suffix) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }
}
