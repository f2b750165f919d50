package io.berth.conformance.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test class has a feature, so that {@code scripts/tests FEATURE} runs it. */
class FeaturesTest {
  private static final Path ROOT = Path.of("..");
  private static final String SCRIPT = "scripts/tests";

  @TempDir
  private Path project;

  private record Result(int status, List<String> out, List<String> err) {}

  @BeforeEach
  void createProjectWithOneModule() throws IOException {
    Files.createDirectories(project.resolve(SCRIPT).getParent());
    Files.copy(ROOT.resolve(SCRIPT), project.resolve(SCRIPT));
    Files.writeString(project.resolve("pom.xml"), "<project><modules><module>app</module></modules></project>");
  }

  @Test
  void everyTestClassHasAKnownFeature() throws Exception {
    Result result = run(ROOT, "--list");

    assertThat(result.err()).isEmpty();
    assertThat(result.status()).isZero();
    assertThat(result.out()).anyMatch(line -> line.endsWith("/FeaturesTest.java checks"));
  }

  @Test
  void aFeatureHasTheClassesInItsFoldersAndThoseWithItsTag() throws Exception {
    write("queues/InFolderTest", "@Tag(\"slow\")");
    write("gangs/TaggedTest", "@Tag(\"queues\")");
    write("gangs/OtherTest", "");

    assertThat(run(project, "--list", "queues").out())
        .containsExactly("app/src/test/java/gangs/TaggedTest.java gangs queues", "app/src/test/java/queues/InFolderTest.java queues");
  }

  @Test
  void aMissingFeatureAndAnUnknownTagAreBothReported() throws Exception {
    write("misc/SlowTest", "@Tag(\"slow\")");
    write("queues/MisspeltTest", "@Tag(\"gang\")");

    Result result = run(project, "--list");

    assertThat(result.status()).isOne();
    assertThat(result.err()).satisfiesExactly(
        line -> assertThat(line).startsWith("SlowTest.java has no feature."),
        line -> assertThat(line).startsWith("MisspeltTest.java has the unknown tag \"gang\"."));
  }

  @Test
  void anUnknownFeatureIsRefusedWithTheKnownOnes() throws Exception {
    Result result = run(project, "queue");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).startsWith("tests: no such feature or option: queue").anyMatch(line -> line.startsWith("  queues "));
  }

  private void write(String name, String annotation) throws IOException {
    Path file = project.resolve("app/src/test/java/" + name + ".java");
    Files.createDirectories(file.getParent());
    Files.writeString(file, annotation + "\nclass " + Path.of(name).getFileName() + " {}\n");
  }

  private Result run(Path root, String... args) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("python3", root.resolve(SCRIPT).toString()));
    command.addAll(List.of(args));
    Path out = project.resolve("out");
    Path err = project.resolve("err");
    int status = new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start().waitFor();
    return new Result(status, Files.readAllLines(out, UTF_8), Files.readAllLines(err, UTF_8));
  }
}
