package io.berth.conformance.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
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

  /** Loads the types that programs may use: public ones outside of {@code internal} packages. */
  List<Class<?>> publicTypes() throws IOException, ClassNotFoundException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    List<Class<?>> types = new ArrayList<>();
    for (String name : classFiles().keySet()) {
      types.add(Class.forName(name, false, loader));
    }
    return types.stream().filter(Build::isPublic).toList();
  }

  static boolean isPublic(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Modifier.isPublic(type.getModifiers()) && !type.getName().contains(".internal.") && (outer == null || isPublic(outer));
  }

  /** Compiles a folder of sources against this version. Preview features are on, since Java 17 needs them to switch over a sealed type. */
  void compile(Path sources, Path classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--enable-preview", "--source", Integer.toString(Runtime.version().feature())));
    arguments.addAll(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString(), "-cp", joinedClassPath()));
    filesUnder(sources, ".java").forEach(file -> arguments.add(file.toString()));
    var messages = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException(messages.toString(UTF_8));
    }
  }

  /** Returns this version with a program's classes first on the class path. */
  Build with(Path classes) {
    return new Build(root, Stream.concat(Stream.of(classes.toString()), classPath.stream()).toList());
  }

  /** Prepares a process for a main class. */
  ProcessBuilder java(String mainClass, List<String> arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "--enable-preview", "-XX:TieredStopAtLevel=1", "-cp", joinedClassPath(), mainClass));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }

  /** Runs a main class in a new process and returns its standard output. Throws unless it exits with 0. */
  String run(String mainClass, List<String> arguments) throws IOException, InterruptedException {
    Process process = java(mainClass, arguments).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(mainClass + " exited with " + process.exitValue() + "\n" + output);
    }
    return output;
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
