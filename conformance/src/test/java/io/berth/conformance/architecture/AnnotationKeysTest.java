package io.berth.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.AnnotationKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recording has only the annotations of {@link AnnotationKeys}, so no plugin may spell a key itself. */
class AnnotationKeysTest {

  private static final Pattern OWN_KEY =
      Pattern.compile("ANNOTATION = \"|(\\ba|getA|OwnerA|gangA)nnotations?(\\(\\))?(\\.(get\\w*|containsKey)\\(|\\((\\w|\\.|\\(\\))+, )\"");

  @Test
  void everyDeclaredKeyIsRecorded() {
    assertThat(AnnotationKeys.class.getFields()).isNotEmpty()
        .allSatisfy(field -> assertThat((String) field.get(null)).matches(AnnotationKeys::isRead));
  }

  @ParameterizedTest
  @ValueSource(strings = {"framework-api", "scheduler/engine", "scheduler/plugins-default", "admission-resize", "plugin-queues",
    "scheduler/kubernetes-objects", "scheduler/services", "plugin-opsche", "plugin-defaultpreemption", "plugin-dynamicresources"})
  void noPluginSpellsAKeyItself(String module) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
      // The package defaults plays the API server, whose work a recording already has.
      for (Path file : files.filter(Files::isRegularFile).filter(each -> !each.getParent().endsWith("defaults")).toList()) {
        assertThat(Files.readAllLines(file).stream().filter(OWN_KEY.asPredicate())).as(file.toString()).isEmpty();
      }
    }
  }
}
