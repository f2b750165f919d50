package io.berth.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each block of Java in the README and the manual is an excerpt of a sample or of its test, which are compiled and run. */
final class GuidesTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern BLOCK = Pattern.compile("^```java\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern EXTENSION_POINT =
      Pattern.compile("(?!Relevance)(\\w+Plugin|\\w+Extensions|CycleState|PodNominator|PodGroupSource)\\.java");

  @Test
  void whatTheManualShowsIsCompiledAndRun() throws IOException {
    StringBuilder manual = new StringBuilder(Files.readString(ROOT.resolve("README.md")));
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        manual.append(Files.readString(page));
      }
    }
    List<String> blocks = BLOCK.matcher(manual).results().map(found -> found.group(1)).toList();
    assertThat(blocks).isNotEmpty();
    List<String> samples = samples();
    assertThat(blocks).allSatisfy(block -> assertThat(samples).as(block).anyMatch(sample -> sample.contains(block)));
  }

  @Test
  void theSamplesOfTheCentralTypesAreCompiled() throws IOException {
    String overview = Files.readString(ROOT.resolve("packaging/overview.html"));
    List<String> central = Pattern.compile("<code>(.*?)</code>").matcher(overview).results()
        .map(found -> "src/main/java/" + found.group(1).replace('.', '/') + ".java").toList();
    List<Path> sources;
    try (Stream<Path> folders = Files.walk(ROOT, 2)) {
      sources = folders.flatMap(module -> central.stream().map(module::resolve)).filter(Files::exists).toList();
    }
    List<String> blocks = new ArrayList<>();
    for (Path source : sources) {
      blocks.addAll(javadocBlocks(source));
    }
    String compiled = String.join("", samples()).replaceAll("\\s", "");

    assertThat(blocks).hasSizeGreaterThanOrEqualTo(20).filteredOn(block -> !compiled.contains(block.replaceAll("\\s", ""))).isEmpty();
  }

  @Test
  void eachExtensionPointHasASampleThatIsCompiled() throws IOException {
    Path framework = ROOT.resolve("framework-api/src/main/java/io/berth/framework");
    String compiled = String.join("", samples()).replaceAll("\\s", "");
    List<Path> points;
    try (Stream<Path> files = Stream.concat(Files.list(framework), Files.list(framework.resolve("podgroup")))) {
      points = files.filter(file -> EXTENSION_POINT.matcher(file.getFileName().toString()).matches()).toList();
    }

    assertThat(points).hasSizeGreaterThanOrEqualTo(26).allSatisfy(point -> assertThat(javadocBlocks(point)).as("samples of %s", point)
        .isNotEmpty().allMatch(block -> compiled.contains(block.replaceAll("\\s", ""))));
  }

  private static List<String> javadocBlocks(Path source) throws IOException {
    return Pattern.compile("(?ms)^ \\* <pre>\\{@code$(.*?)^ \\* }</pre>").matcher(Files.readString(source)).results()
        .map(found -> found.group(1).replaceAll("(?m)^ \\*", "")).toList();
  }

  @Test
  void theBuildFilesInTheInstallGuideAreThoseOfTheConsumerProjects() throws IOException {
    StringBuilder projects = new StringBuilder();
    for (String file : List.of("pom.xml", "reactor.xml", "build.gradle", "spring-boot/pom.xml", "what-if/pom.xml", "operator/pom.xml",
        "operator/build.gradle")) {
      projects.append(Files.readString(ROOT.resolve("conformance/consumer").resolve(file)).replaceAll("<!--.*?-->", ""));
    }
    var blocks = Pattern.compile("```(?:xml|groovy)\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(ROOT.resolve("docs/guides/embedding.md")));
    assertThat(blocks.results()).isNotEmpty().allSatisfy(block -> assertThat(projects).containsIgnoringWhitespaces(block.group(1)));
  }

  /** The sources as they are, and with the indentation of what stands in a class or in a method taken off. */
  private static List<String> samples() throws IOException {
    try (Stream<Path> files =
        Stream.concat(Files.walk(ROOT.resolve("examples/src")), Files.walk(ROOT.resolve("conformance/consumer/operator/src")))) {
      List<Path> sources = files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
      List<String> texts = new ArrayList<>();
      for (Path source : sources) {
        String text = Files.readString(source);
        texts.addAll(List.of(text, text.replaceAll("(?m)^ {2}", ""), text.replaceAll("(?m)^ {4}", "")));
      }
      return texts;
    }
  }
}
