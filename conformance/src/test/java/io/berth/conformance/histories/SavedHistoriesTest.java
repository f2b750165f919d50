package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories that once found a fault of the scheduler or of a check. Each file is named after the behaviour that it guards. */
@Tag("slow")
final class SavedHistoriesTest {
  static final Path FOLDER = Path.of("src/test/resources/histories");

  static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return Sweep.share(files.sorted().toList());
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("files")
  void everyRuleHolds(Path file) throws IOException {
    assertThat(HistoryRun.of(HistoryFile.read(file)).message()).as("conformance/histories --replay conformance/%s", file).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dra-alpha", "preemption,dra", "all,failover"})
  void theStepsOfEveryThemeAreReadAsTheyWereSaved(String themes, @TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.jsonl");
    for (long seed = 1; seed <= 20; seed++) {
      History history = HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes)));
      HistoryFile.write(history, file);

      assertThat(HistoryFile.read(file).steps()).isEqualTo(history.steps());
    }
  }
}
